"""The platforms of a release, with the tags of their wheels."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Platform:
    """One system on one kind of processor."""

    name: str
    wheel_tag: str

    @property
    def is_windows(self) -> bool:
        """Windows has other file names and archives."""
        return self.name.startswith("win-")

    @property
    def program(self) -> str:
        """The name of the program's file."""
        return "testbed.exe" if self.is_windows else "testbed"


# .NET 11 needs glibc 2.27 or macOS 14.
PLATFORMS = {
    platform.name: platform
    for platform in [
        Platform("linux-x64", "manylinux_2_27_x86_64"),
        Platform("linux-arm64", "manylinux_2_27_aarch64"),
        Platform("osx-arm64", "macosx_14_0_arm64"),
        Platform("win-x64", "win_amd64"),
    ]
}

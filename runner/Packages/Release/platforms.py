"""The platforms of a release, with their names in each ecosystem."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Platform:
    """One system on one kind of processor."""

    name: str
    wheel_tag: str
    node_system: str
    node_processor: str
    jar_classifier: str

    @property
    def is_windows(self) -> bool:
        """Windows has other file names and archives."""
        return self.node_system == "win32"

    @property
    def program(self) -> str:
        """The name of the program's file."""
        return "testbed.exe" if self.is_windows else "testbed"


# .NET 10 needs glibc 2.27 or macOS 14.
PLATFORMS = {
    platform.name: platform
    for platform in [
        Platform("linux-x64", "manylinux_2_27_x86_64", "linux", "x64", "linux-x86_64"),
        Platform("linux-arm64", "manylinux_2_27_aarch64", "linux", "arm64", "linux-aarch_64"),
        Platform("osx-arm64", "macosx_14_0_arm64", "darwin", "arm64", "osx-aarch_64"),
        Platform("win-x64", "win_amd64", "win32", "x64", "windows-x86_64"),
    ]
}

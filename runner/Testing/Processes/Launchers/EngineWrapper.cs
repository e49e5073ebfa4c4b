using System;
using System.Collections.Generic;
using System.Linq;
using Testbed.Operations.Text;

namespace Testbed.Testing.Processes.Launchers;

/// <summary>
/// The shell script that a service finds on its PATH as `docker` or `podman`. It changes the flags of `run`,
/// and passes other commands on. Before a container starts, it saves a script NAME.container in its own
/// folder, which applies a command of the engine to that container.
/// </summary>
internal static class EngineWrapper
{
    public const string Handles = "*.container";
    public const string VariablesFile = "variables";

    private const string Functions = """
        quote() {
            rest=$1 quoted=
            while case $rest in *\'*) ;; *) false ;; esac; do
                quoted="$quoted${rest%%\'*}'\\''" rest=${rest#*\'}
            done
            quoted="'$quoted$rest'"
        }
        keep() { for word; do quote "$word"; kept="$kept $quoted"; done; }
        refuse() { printf '%s\n' "testbed test cannot use \`${0##*/} $1\`. $2" >&2; exit 125; }
        names() { env | sed -n "s/^\($1[A-Za-z0-9_]*\)=.*/\1/p"; }
        """;

    private const string FindVerb = $$"""
        kept= verb= count=0 is_value=
        for word; do
            count=$((count + 1))
            case $is_value$word in
                container) continue ;;
                {{ContainerCommand.Switches}}|--*=*|-[{{ContainerCommand.Letters}}]|-[!-]?*) ;;
                -*) is_value=: ;;
                :*) is_value= ;;
                *) verb=$word; break ;;
            esac
            keep "$word"
        done
        case "$verb $* " in
            run\ *) shift $count ;;
            compose*\ -d\ *|compose*\ --detach\ *|compose*\ --wait\ *) exec "$engine" "$@" ;;
            compose*\ up\ *) refuse 'compose up' '{{ContainerCommand.UseRun}}' ;;
            *) exec "$engine" "$@" ;;
        esac
        quote "$engine"
        client="$quoted$kept" kept= name=testbed
        """;

    private const string ReadFlags = $$"""
        network='The container shares the network of this machine.'
        while [ $# -gt 0 ]; do
            word=$1 flag=${1%"${1#??}"} value=${1#??}
            case $word in
                --) shift; break ;;
                --*=*) flag=${word%%=*} value=${word#*=}; shift ;;
                {{ContainerCommand.Switches}}|-[{{ContainerCommand.Letters}}]) flag=$word value=true; shift ;;
                -?=*) value=${value#=}; shift ;;
                -[{{ContainerCommand.Letters}}]*) shift; set -- "-$value" "$@"; value=true ;;
                --*|-?) [ $# -gt 1 ] || break; flag=$word value=$2; shift 2 ;;
                -?*) shift ;;
                *) break ;;
            esac
            case $flag=$value in
                -[it]=*|--interactive=*|--tty=*|--sig-proxy=*|--stop-timeout=*|--stop-signal=*TERM) ;;
                -d=false|--detach=false|--restart=no|--net=host|--network=host|-P=*|--publish-all=*) ;;
                --name=*) name=${value#/} ;;
                -d=*|--detach=*)
                    refuse "run $flag" 'Leave it out for a service. Start a database before the test.' ;;
                --restart=*|--cidfile=*|--stop-signal=*|--rmi=*)
                    refuse "run $flag" 'Leave it out, because the test stops and restarts the service.' ;;
                --net=*|--network=*|--network-alias=*|--pod=*|--link=*|--ip=*|--ip6=*)
                    refuse "run $flag $value" "$network Leave it out, and reach servers at 127.0.0.1." ;;
                -p=*|--publish=*)
                    ports=:${value%/*}; port=${ports##*:}
                    case $ports in
                        *:"$port:$port") ;;
                        *) refuse "run $flag $value" "$network Leave it out, and use the port $port." ;;
                    esac ;;
                -v=*|--volume=*|--mount=*)
                    case $value, in
                        *:"$shared"[:,]*|*t="$shared",*|*destination="$shared",*) mount= ;;
                    esac
                    keep "$flag=$value" ;;
                -?=) keep "$flag" "" ;;
                *) keep "$flag=$value" ;;
            esac
        done
        """;

    // The guard must not kill the engine's own processes, which other containers may share. The image's user
    // may differ from the owner of the shared folder.
    private const string Run = """
        name=$name-${folder##*-}-$$
        for it in $(names DOCKER_) $(names CONTAINER) $(names XDG_) HOME PATH; do
            eval "quote \"\$$it\""; printf '%s\n' "export $it=$quoted"
        done >"$folder/$name"
        quote "$name"
        printf '%s\n' "exec $client \"\$@\" $quoted" >>"$folder/$name"
        mv "$folder/$name" "$folder/$name.container" || exit 125
        unset it $(names TESTBED_GUARD_)
        chmod a+rwx "$shared"
        keep "--name=$name" --network=host --stop-timeout=0 ${mount:+"$mount"} "$@"
        """;

    /// <param name="engine">The path of the real program.</param>
    /// <param name="variables">The container's variables. The user's own -e has priority.</param>
    /// <param name="sharedFolder">Is mounted at its own path.</param>
    public static string Script(string engine, Dictionary<string, string> variables, string sharedFolder)
    {
        var flags = variables.Where(static it => it.Key != "PATH" && !IsInFile(it))
            .Select(static it => ShellWord.Of(IsInherited(it.Key) ? it.Key : $"{it.Key}={it.Value}"))
            .Select(static it => $"--env={it}")
            .Concat(variables.Any(IsInFile) ? [$"--env-file=\"$folder\"/{VariablesFile}"] : []);
        return $$"""
            #!/bin/sh
            engine={{ShellWord.Of(engine)}} shared={{ShellWord.Of(sharedFolder)}} folder=${0%/*}
            variables={{ShellWord.Of(string.Join(' ', flags))}} mount="--volume=$shared:$shared:z"
            case $PATH in *"$folder":*) PATH=${PATH%%"$folder":*}${PATH#*"$folder":} ;; esac
            {{Functions}}
            {{FindVerb}}
            {{ReadFlags}}
            {{Run}}
            eval "exec $client run $variables $kept"

            """.ReplaceLineEndings("\n");
    }

    /// <summary>Returns the content of <see cref="VariablesFile"/>, which lies beside the script.</summary>
    public static string FileOf(Dictionary<string, string> variables) =>
        string.Concat(variables.Where(IsInFile).Select(static it => $"{it.Key}={it.Value}\n"));

    /// <summary>Such a file cannot hold a line break.</summary>
    private static bool IsInFile(KeyValuePair<string, string> variable) =>
        !IsInherited(variable.Key) && !variable.Value.AsSpan().ContainsAny('\r', '\n');

    /// <summary>
    /// An inherited value does not show in the list of processes. But a shell drops names with dots, and this
    /// script uses names in lower case.
    /// </summary>
    private static bool IsInherited(string name) => name is [>= 'A' and <= 'Z', ..]
        && name.All(static it => char.IsAsciiLetterOrDigit(it) || it == '_');
}

namespace Testbed.Testing.Simulation.Servers;

/// <summary>
/// The Lua code that runs a program's script on the real server, without access to any key. It replays the
/// responses that the script has got so far, and stops the script at its next command.
/// </summary>
internal static class ScriptRunner
{
    /// <summary>Followed by the script's result.</summary>
    public const long Ended = 0;

    /// <summary>Followed by the words of the next command.</summary>
    public const long Calls = 1;

    /// <summary>Followed by the error for the arguments of the next command.</summary>
    public const long CallsWrongly = 2;

    /// <summary>Followed by the error of a redis.call, and by its line if Lua knows that.</summary>
    public const long Failed = 3;

    /// <summary>Followed by the error of the compiler.</summary>
    public const long Invalid = 4;

    /// <summary>
    /// Takes the script, a seed (empty to compile only), the counts of keys and arguments, and then the keys,
    /// the arguments and the responses in RESP2. Returns an array that starts with one of the numbers above.
    /// </summary>
    public const string Source = """
        local prologue = 'local redis, server, KEYS, ARGV, pcall, xpcall = ...; '
        local script, problem = loadstring(prologue .. ARGV[1], '@user_script')
        if not script then return {4, problem} end
        if ARGV[2] == '' then return {0} end
        local keyCount, argumentCount = tonumber(ARGV[3]), tonumber(ARGV[4])
        local used, request, failure, line

        local function decode(text, at)
          local kind, head, after = string.match(text, '^(.)([^\r]*)\r\n()', at)
          local number = tonumber(head)
          if kind == '+' then return {ok = head}, after end
          if kind == '-' then return {err = head}, after end
          if kind == ':' then return number, after end
          if number < 0 then return false, after end
          if kind == '$' then return string.sub(text, after, after + number - 1), after + number + 2 end
          local items = {}
          for index = 1, number do items[index], after = decode(text, after) end
          return items, after
        end

        -- ECHO turns a number into text, or rejects a value, as this version of the server does.
        local function requestOf(...)
          if select('#', ...) == 0 then return {2, redis.pcall().err} end
          local words = {1, ...}
          for index = 2, select('#', ...) + 1 do
            if type(words[index]) ~= 'string' then words[index] = redis.pcall('ECHO', words[index]) end
            if type(words[index]) ~= 'string' then return {2, words[index].err} end
          end
          return words
        end

        local function respond(...)
          if used < #ARGV then
            used = used + 1
            return (decode(ARGV[used], 1))
          end
          request = request or requestOf(...)
          error('the bridge must carry out a command')
        end

        local proxy = setmetatable({pcall = respond, log = function() end}, {__index = redis})
        function proxy.call(...)
          local response = respond(...)
          if type(response) == 'table' and response.err then
            failure, line = response, string.match(select(2, pcall(error, '', 3)), '^user_script:(%d+)')
            error(response)
          end
          return response
        end
        function proxy.setresp(version)
          if version ~= 2 then respond('redis.setresp') end
        end

        local function pass(...)
          if request then error('the script must not catch the stop') end
          return ...
        end

        local function part(first, count)
          local items = {}
          for index = 1, count do items[index] = ARGV[first + index] end
          return items
        end

        local function run()
          used = 4 + keyCount + argumentCount
          if string.find(ARGV[1], 'random', 1, true) then math.randomseed(tonumber(ARGV[2])) end
          return (script(proxy, proxy, part(4, keyCount), part(4 + keyCount, argumentCount),
            function(...) return pass(pcall(...)) end, function(...) return pass(xpcall(...)) end))
        end

        local hasEnded, result = xpcall(run, function(thrown) return thrown end)
        if request then return request end
        if hasEnded then return {0, result} end
        if failure and result == failure then return {3, failure.err, line} end
        -- The script fails once more without a handler, so that the server words the error.
        return run()
        """;
}

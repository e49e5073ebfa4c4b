using System;
using System.Collections.Generic;
using System.Linq;
using System.Runtime.CompilerServices;
using Testbed.Node.Controller;

namespace Testbed.Node.Serving;

/// <summary>
/// Tells the open sessions of a SCRAM user that it was deleted, also if its name has been used again since. A
/// changed password leaves them open, so that it can be replaced while its clients run.
/// </summary>
/// <param name="ownUsers">
/// The users of this node's own logins. Without their sessions, the cluster could not even add them again.
/// </param>
internal sealed class UserDeletions(IReadOnlyList<string> ownUsers)
{
    private readonly SortedDictionary<ScramUser, StrongBox<bool>> _isDeleted = [];
    private object? _seen;

    /// <summary>Call at the login of a user that exists.</summary>
    public Func<bool>? Watch(ScramUser user)
    {
        if (ownUsers.Contains(user.Name))
        {
            return null;
        }
        _isDeleted.TryAdd(user, new StrongBox<bool>());
        var isDeleted = _isDeleted[user];
        return () => isDeleted.Value;
    }

    public void OnChanged(SecurityImage users)
    {
        if (ReferenceEquals(_seen, users.ScramCredentials))
        {
            return;
        }
        _seen = users.ScramCredentials;
        foreach (var user in _isDeleted.Keys.Where(it => !users.ScramCredentials.ContainsKey(it)).ToList())
        {
            _isDeleted[user].Value = true;
            _isDeleted.Remove(user);
        }
    }
}

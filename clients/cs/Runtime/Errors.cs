// SPDX-License-Identifier: MIT

#nullable enable
using System;

namespace Troupe
{
    /// <summary>The gate or the handler answered a call with a failure.</summary>
    public sealed class StatusException : Exception
    {
        /// <summary>1: the handler's own error. The others are in gate/PROTOCOL.md.</summary>
        public int Code { get; }

        /// <summary>The number of the handler's own error.</summary>
        public int User { get; }

        public StatusException(int code, int user, string text) : base(text != "" ? text : "status " + code)
        {
            Code = code;
            User = user;
        }
    }

    /// <summary>The call may or may not have run: there was no reply in time, or the session was lost.</summary>
    public sealed class InDoubtException : Exception
    {
        public InDoubtException(string why) : base("outcome unknown: " + why) { }
    }

    /// <summary>The request was not sent: it is too large, or too many are unanswered.</summary>
    public sealed class NotSentException : Exception
    {
        public NotSentException(string why) : base(why) { }
    }

    /// <summary>The client was closed, refused or thrown out, before the call had a reply.</summary>
    public sealed class ClosedException : Exception
    {
        public ClosedException(string why) : base(why) { }
    }

    /// <summary>Thrown by ClientOptions.Login, it ends the client: the player may not come in, and is shown the text.</summary>
    public sealed class RefusedException : Exception
    {
        public RefusedException(string text) : base(text) { }
    }

    /// <summary>Thrown by ClientOptions.Login: there is no ticket now, but perhaps after a pause.</summary>
    public sealed class LaterException : Exception
    {
        /// <summary>How long to wait at least.</summary>
        public TimeSpan Pause { get; }

        public LaterException(string why, TimeSpan pause) : base(why) { Pause = pause; }
    }
}

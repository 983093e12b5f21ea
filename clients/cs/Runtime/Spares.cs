// SPDX-License-Identifier: MIT

#nullable enable
using System;
using System.Collections.Generic;
using System.Threading.Tasks;

namespace Troupe
{
    /// <summary>
    /// Dials the other gates that Login names while a dial hangs, because a host without power does not refuse a
    /// connection. No dial is given up for another one: the link may only be slow.
    /// </summary>
    internal sealed class Spares
    {
        private readonly List<(Ticket Ticket, ITransport Connection)> dials = new List<(Ticket, ITransport)>();
        private readonly ClientOptions options;
        private readonly string first;
        private Task<Ticket>? login; // under way
        private long pause, askAt; // milliseconds
        private bool closed;

        /// <summary>first is the address of the client's own dial, which began at now.</summary>
        internal Spares(ClientOptions options, string first, long now)
        {
            this.options = options;
            this.first = first;
            pause = (long)options.SilenceTimeout.TotalMilliseconds / 2;
            askAt = pause > 0 ? now + pause : long.MaxValue;
        }

        /// <summary>Returns a connection that has opened, or null. The caller then owns that connection.</summary>
        internal (Ticket Ticket, ITransport Connection)? Update(long now)
        {
            if (now >= askAt) Ask(now);
            var at = dials.FindIndex(dial => dial.Connection.IsOpen);
            if (at < 0) return null;
            var opened = dials[at];
            dials.RemoveAt(at);
            return opened;
        }

        /// <summary>Closes the connections that Update has not returned, and passes their exceptions to note.</summary>
        internal void Close(Action<Exception> note)
        {
            closed = true;
            foreach (var dial in dials)
            {
                try
                {
                    dial.Connection.Close();
                }
                catch (Exception e) { note(e); }
            }
            dials.Clear();
        }

        private void Ask(long now)
        {
            try
            {
                login ??= options.Login!();
                if (!login.IsCompleted) return;
                Dial(Ticket.Checked(login.GetAwaiter().GetResult()));
            }
            catch (RefusedException) // the client continues, because a resume needs no ticket
            {
                askAt = long.MaxValue;
                return;
            }
            catch (Exception e) { pause = Math.Max(pause, Client.PauseAfter(e)); }
            login = null;
            pause += pause / 2;
            askAt = now + pause;
        }

        private void Dial(Ticket ticket)
        {
            var started = ticket.Url == first || dials.Exists(dial => dial.Ticket.Url == ticket.Url);
            if (!started && !closed) dials.Add((ticket, options.Connect(ticket.Url))); // Login may have closed the client
        }
    }
}

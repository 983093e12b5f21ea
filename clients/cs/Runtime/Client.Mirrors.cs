// SPDX-License-Identifier: MIT

#nullable enable

namespace Troupe
{
    // The two pushes for view 0 with which the client tells its views of a new session; see "Mirrors and new
    // sessions" in gate/PROTOCOL.md.
    public sealed partial class Client
    {
        /// <summary>The event of the pushes that views take.</summary>
        private const int LiveEvent = 127;

        private const byte MarkStale = 0, EmptyStale = 2;

        /// <summary>
        /// The milliseconds that the server has in a new session to show a view again. Until then the view keeps its
        /// state, so that an unchanged value does not flicker.
        /// </summary>
        private const long StaleFor = 1000;

        private bool hasViews; // a push for them has arrived
        private bool stale; // MarkStale was delivered, and EmptyStale was not

        private void MarkViewsStale()
        {
            if (!ready || !hasViews) return; // a callback may have closed the client
            stale = true;
            TellViews(MarkStale);
        }

        private void EmptyStaleViews(long now)
        {
            if (!ready || !stale || now - welcomed < StaleFor) return;
            stale = false;
            TellViews(EmptyStale);
        }

        private void TellViews(byte what)
        {
            if (options.OnPush != null) Deliver(new Push(LiveEvent, new byte[] { what, 0, 0 }, false));
        }
    }
}

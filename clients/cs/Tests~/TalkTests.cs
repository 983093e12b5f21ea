// SPDX-License-Identifier: MIT

using TalkClient;

namespace Troupe.Tests
{
    /// <summary>Generated calls take a session in a line; Talk.cs is that of gate/conversations.</summary>
    internal static class TalkTests
    {
        public static void TypedCallsPlugIn()
        {
            var gate = new FakeGate();
            gate.Hear(FakeGate.Welcome());
            var player = new PlayerClient(gate.Client.Call, gate.Client.Send);
            var friend = new PlayerClient(gate.Client.Call, gate.Client.Send, new Route { Name = "friend", Id = 8 });

            var said = player.Say("hello");
            friend.SendShout("ho");
            var answer = new PlayerSayReply { Again = "hello", Count = 3 }.Encode();
            gate.Hear(FakeGate.Frame(FrameKind.Reply, 1, 1, 0, answer));
            Check.Equal("hello 3", said.Result.Again + " " + said.Result.Count);
            Check.Equal("Hello Ack Ping WantLane Request Request", gate.Last.Kinds);
            var routed = new FrameReader(gate.Last.Sent[5], 5, gate.Last.Sent[5].Length - 5);
            Check.Equal("2 0 3", routed.Number() + " " + routed.Number() + " " + routed.Number(), "number, acknowledgement, flags");
            routed.Number();
            Check.Equal("friend 8", routed.Text(32) + " " + routed.Signed());
        }
    }
}

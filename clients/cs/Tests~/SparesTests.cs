// SPDX-License-Identifier: MIT

using System;
using System.Collections.Generic;
using System.Linq;
using System.Text;
using System.Threading.Tasks;

namespace Troupe.Tests
{
    /// <summary>A dial that hangs. Each gate's address is the milliseconds that its dial takes.</summary>
    internal static class SparesTests
    {
        private const int Dead = 3600000;

        public static void AHealthyGateNeedsOneLogin() => Connects(900, 900, 1, 900);

        public static void AnotherGateIsDialed() => Connects(10, 1010, 2, Dead, 10);

        public static void TheDeadGateIsNamedAgain() => Connects(10, 2510, 3, Dead, Dead, 10);

        public static void ASecondGateIsDead() => Connects(10, 2510, 3, Dead, 2 * Dead, 10);

        public static void ASlowLinkKeepsItsFirstDial() => Connects(3000, 3000, 3, 3000, 3001);

        public static void ASlowLinkKeepsItsSecondDial() => Connects(3000, 4000, 3, Dead, 3000, 3001);

        public static void TheEndpointFails() => Connects(10, 2510, 3, Dead, new Exception("down"), 10);

        public static void TheEndpointRefuses() => Connects(5000, 5000, 2, 5000, new RefusedException("no"));

        /// <summary>Checks where and when the client says hello. Each answer of Login is a gate or an exception; the last one repeats.</summary>
        private static void Connects(int winner, long takes, int logins, params object[] answers)
        {
            var dials = new List<(FakeTransport Connection, long OpensAt)>();
            long passed = 0;
            var asked = 0;
            var gate = new FakeGate(options =>
            {
                options.Login = () =>
                {
                    var answer = answers[Math.Min(asked++, answers.Length - 1)];
                    return answer is Exception e ? Task.FromException<Ticket>(e) : Task.FromResult(new Ticket(answer.ToString(), "token for " + answer));
                };
                options.Connect = url =>
                {
                    dials.Add((new FakeTransport { IsOpen = false }, passed + long.Parse(url)));
                    return dials.Last().Connection;
                };
            });
            void Pass()
            {
                passed += 10;
                foreach (var dial in dials) dial.Connection.IsOpen = passed >= dial.OpensAt;
                gate.Pass(10);
            }
            while (passed < 10000 && dials.All(dial => dial.Connection.Sent.Count == 0)) Pass();
            Check.Equal(takes, passed, "the time of the hello");
            var greeted = dials.Single(dial => !dial.Connection.Closed).Connection;
            Check.True(Encoding.ASCII.GetString(greeted.Sent[0]).Contains("token for " + winner), "the hello has the gate's token");
            greeted.Hear(FakeGate.Welcome());
            while (passed < 20000)
            {
                if (passed % 1000 == 0) greeted.Hear(FakeGate.Frame(FrameKind.Pong, 0, 0, 1)); // the gate is alive
                Pass();
            }
            Check.Equal("Connected: g", string.Join(", ", gate.Seen));
            Check.Equal(logins, asked, "logins");
        }
    }
}

// SPDX-License-Identifier: MIT

using System;
using System.Collections.Generic;
using System.Linq;
using TalkClient;

namespace Troupe.Tests
{
    /// <summary>Smooth with real pushes of one entity, whose Hp serves as its position.</summary>
    internal static class SmoothTests
    {
        private const double Picture = 1000.0 / 60;

        private static byte[] Varints(params object[] numbers) => FakeGate.Frame(FrameKind.Push, numbers)[5..];

        /// <summary>Returns the time and position of each picture. Like the server, it sends no frame without a change.</summary>
        private static List<(double Now, float X)> Play(Func<int, int> where, Func<int, int> arrival, double jump = double.MaxValue, bool timed = true)
        {
            var space = new BeastSpace();
            var views = new Views(space);
            double clock = 0;
            var smooth = new Smooth<BeastState>(space, s => s.Hp, _ => 0) { Now = () => clock, Jump = jump };
            var pictures = new List<(double, float)>();
            int time = 0, shown = -1, arrived = 0;
            for (double now = 0; now < 8000; now += Picture)
            {
                for (; Math.Max(arrived, arrival(time)) <= now; time += 50)
                {
                    clock = arrived = Math.Max(arrived, arrival(time));
                    if (where(time) == shown) continue;
                    var head = timed ? Varints((1 << 21) + 7, 90000 + time) : Varints(7, time / 50);
                    var record = Varints(shown < 0 ? 1 << 2 | 2 : 1 << 2, 2 << 3, 2 * where(time), 0);
                    var front = shown < 0 ? Varints(4 << 2 | 1, head, 1, 1, 1, 1, 1, 1) : Varints(4 << 2, head);
                    views.Take(127, Varints(front, 0, 0, record.Length, record));
                    shown = where(time);
                }
                clock = now;
                smooth.Draw((e, x, y, z) => pictures.Add((now, x)));
            }
            return pictures;
        }

        private static IEnumerable<double> Speeds(List<(double Now, float X)> pictures) => pictures.Zip(pictures.Skip(1), (a, b) => (b.X - a.X) / Picture).Skip(120);

        public static void JitterDoesNotShow()
        {
            foreach (var v in Speeds(Play(t => t, t => t + 40 + t * 7919 % 90))) Check.True(Math.Abs(v - 1) < 0.11, "speed " + v);
            foreach (var v in Speeds(Play(t => t, t => t + 40, timed: false))) Check.True(Math.Abs(v - 1) < 0.11, "speed without time " + v);
        }

        public static void StallsNeverMoveAnEntityBackwards()
        {
            foreach (var stall in new[] { 120, 250, 500 })
                Check.True(Speeds(Play(t => t, t => Math.Max(t, t / 1500 * 1500 + stall) + 40)).Min() >= (stall == 120 ? 0.85 : 0), "stalls of " + stall);
        }

        public static void AnEntityThatStoodDoesNotSlide()
        {
            var pictures = Play(t => 100 + Math.Clamp(t - 3000, 0, 1000), t => t + 40);
            Check.True(pictures.All(p => p.X <= 100 + Math.Clamp(p.Now - 3100, 0, 1100.1)), "it starts in time");
            Check.True(Math.Abs(pictures.Last().X - 1100) < 0.01, "it ends at its position");
        }

        public static void SingleStepsDoNotOvershoot()
        {
            var pictures = Play(t => t / 500 * 32, t => t + 40);
            Check.True(pictures.All(p => p.X <= (int)p.Now / 500 * 32) && pictures.Last().X > 479, "it stops at each step");
        }

        public static void AJumpIsNotSmoothed()
        {
            var pictures = Play(t => t / 10 + (t >= 3000 ? 5000 : 0), t => t + 40, 100);
            Check.True(pictures.All(p => p.X < 320 || p.X >= 5300) && pictures.Last().X > 5700, "no picture is in between");
        }
    }
}

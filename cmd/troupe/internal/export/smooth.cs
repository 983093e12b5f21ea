namespace Troupe
{
    /// <summary>
    /// Interpolates the positions of a space's entities between the server's ticks. It draws slightly in the past, by the
    /// server's time in each frame, so uneven arrival does not show. Use it on the thread of the space. Times are milliseconds.
    /// </summary>
    public sealed class Smooth<T> : IDisposable where T : ShownStruct, new()
    {
        private const double Standing = 250; // an entity without a change for this long was standing
        private const double Quiet = 600; // after this long without a frame, the space is assumed to be quiet rather than late
        private const int Window = 10; // seconds of arrivals from which transit time and jitter are estimated
        private const int Samples = 64; // the most positions kept for one entity

        private struct Sample
        {
            internal double Time;
            internal float X, Y, Z;
            internal int Jumps;
            internal bool Stood;
        }

        private sealed class Track
        {
            internal readonly List<Sample> Samples = new List<Sample>(); // oldest first
            internal Sample Drawn;
        }

        private struct Second
        {
            internal long Number;
            internal double Least, Most; // of arrival minus frame time
        }

        /// <summary>How far to draw behind the server. Null: two ticks plus the recent jitter, from 50 to 300.</summary>
        public double? FixedDelay;

        /// <summary>How long an entity continues in its direction while frames are late.</summary>
        public double Ahead = 100;

        /// <summary>A step longer than this distance is a teleport and is not interpolated.</summary>
        public double Jump = double.MaxValue;

        /// <summary>The time constant with which the drawn position follows corrections. 0 turns it off.</summary>
        public double Ease = 30;

        /// <summary>The clock. Replace it before the first frame, if at all.</summary>
        public Func<double> Now = () => System.Diagnostics.Stopwatch.GetTimestamp() * (1000.0 / System.Diagnostics.Stopwatch.Frequency);

        private readonly Dictionary<Seen<T>, Track> tracks = new Dictionary<Seen<T>, Track>();
        private readonly List<Second> seconds = new List<Second>();
        private readonly List<double> sorted = new List<double>();
        private readonly Func<T, float> x, y, z;
        private readonly IDisposable[] stops;
        private long source = -1;
        private double newest = double.NegativeInfinity, tick = 50, least, jitter;
        private double? lag, drawn;

        /// <summary>x, y and z return the coordinates of an entity.</summary>
        public Smooth(SpaceView<T> space, Func<T, float> x, Func<T, float> y, Func<T, float> z = null)
        {
            this.x = x;
            this.y = y;
            this.z = z;
            stops = new[] { space.OnFrame(Arrived), space.OnEnter(Enter), space.OnChange(Move), space.OnLeave(e => tracks.Remove(e)) };
        }

        /// <summary>How far Smooth aims to draw behind the fastest frames.</summary>
        public double Delay { get { return FixedDelay ?? Math.Min(Math.Max(2 * tick + jitter, 50), 300); } }

        /// <summary>Calls place with the x, y and z of each visible entity. Call it once per picture.</summary>
        public void Draw(Action<Seen<T>, float, float, float> place)
        {
            double now = Now(), elapsed = Math.Max(now - (drawn ?? now), 0), want = least + Delay, error = want - (lag ?? want);
            drawn = now;
            // The drawn time runs at most 10 % faster or slower than the clock.
            lag = lag == null || Math.Abs(error) > 1000 ? want : lag + Math.Min(Math.Max(error, -elapsed / 10), elapsed / 10);
            var follow = Ease > 0 ? (float)(1 - Math.Exp(-elapsed / Ease)) : 1;
            foreach (var pair in tracks)
            {
                var track = pair.Value;
                var to = At(track.Samples, now - lag.Value);
                if (to.Jumps != track.Drawn.Jumps) track.Drawn = to;
                track.Drawn = Between(track.Drawn, to, follow);
                place(pair.Key, track.Drawn.X, track.Drawn.Y, track.Drawn.Z);
            }
        }

        /// <summary>Stops following the space.</summary>
        public void Dispose()
        {
            foreach (var stop in stops) stop.Dispose();
            tracks.Clear();
        }

        private Sample At(List<Sample> s, double t)
        {
            while (s.Count > 2 && s[1].Time <= t) s.RemoveAt(0);
            Sample a = s[0], b = s[Math.Min(1, s.Count - 1)];
            var span = b.Time - a.Time;
            if (a.Jumps != b.Jumps || !(span > 0 && span <= Standing)) return t < b.Time ? a : b;
            if (t < b.Time) return Between(a, b, (float)(Math.Max(t - a.Time, 0) / span));
            // A single step is not extrapolated: its speed is unknown.
            if (!a.Stood && t > newest && t - newest < Quiet && newest - b.Time < span) return Between(a, b, (float)(1 + Math.Min(t - newest, Ahead) / span));
            return b;
        }

        private static Sample Between(Sample a, Sample b, float f)
        {
            a.X += (b.X - a.X) * f;
            a.Y += (b.Y - a.Y) * f;
            a.Z += (b.Z - a.Z) * f;
            return a;
        }

        private void Arrived(long? stamp, long from)
        {
            if (from != source)
            {
                source = from;
                newest = double.NegativeInfinity;
                lag = null;
                seconds.Clear();
            }
            double now = Now(), time = stamp ?? now, step = time - newest, transit = now - time;
            if (step > 0 && step <= Standing) tick += (step - tick) / 8;
            newest = time;
            var second = new Second { Number = (long)Math.Floor(now / 1000), Least = transit, Most = transit };
            var last = seconds.Count - 1;
            if (last >= 0 && seconds[last].Number == second.Number)
            {
                second.Least = Math.Min(seconds[last].Least, transit);
                second.Most = Math.Max(seconds[last].Most, transit);
                seconds.RemoveAt(last);
            }
            seconds.Add(second);
            while (second.Number - seconds[0].Number >= Window) seconds.RemoveAt(0);
            least = transit;
            sorted.Clear();
            foreach (var s in seconds)
            {
                least = Math.Min(least, s.Least);
                sorted.Add(s.Most);
            }
            sorted.Sort();
            jitter = sorted[(sorted.Count - 1) / 2] - least; // the median ignores single stalls
        }

        private Sample Of(Seen<T> e, int jumps)
        {
            return new Sample { Time = newest, X = x(e.State), Y = y(e.State), Z = z == null ? 0 : z(e.State), Jumps = jumps };
        }

        private void Enter(Seen<T> e)
        {
            var track = new Track { Drawn = Of(e, 0) };
            track.Samples.Add(track.Drawn);
            tracks[e] = track;
        }

        private void Move(Seen<T> e, int fields)
        {
            Track track;
            if (!tracks.TryGetValue(e, out track)) return;
            var s = track.Samples;
            Sample last = s[s.Count - 1], next = Of(e, last.Jumps);
            double dx = next.X - last.X, dy = next.Y - last.Y, dz = next.Z - last.Z, step = Math.Sqrt(dx * dx + dy * dy + dz * dz);
            if (step == 0) return;
            if (!(step <= Jump)) next.Jumps++;
            if (next.Time - last.Time > Standing)
            {
                last.Time = next.Time - tick; // it started one tick ago
                last.Stood = true;
                s.Add(last);
            }
            else if (next.Time <= last.Time) s.RemoveAt(s.Count - 1);
            s.Add(next);
            while (s.Count > Samples) s.RemoveAt(0);
        }
    }
}

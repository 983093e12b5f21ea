namespace Troupe
{
    /// <summary>One entity of a space. The object stays the same while the entity is visible to this client.</summary>
    public sealed class Seen<T>
    {
        /// <summary>The number that identifies the entity on the server.</summary>
        public int Handle { get; private set; }

        /// <summary>The entity's state, updated in place.</summary>
        public T State { get; private set; }

        /// <summary>For use by the game, for example to hold the object on the screen.</summary>
        public object Tag;

        internal T Next; // when it is shown in full again, until the push was read
        internal ulong Cell, Mark;
        internal int Fields;
        internal bool IsNew, IsTouched;

        internal Seen(int handle, T state)
        {
            Handle = handle;
            State = state;
            IsNew = true;
        }
    }

    /// <summary>
    /// The entities of one type in this client's area of interest, such as nearby creatures. Listeners are called after a
    /// whole push is applied: for entities that entered, for changes, for events, and for entities that left.
    /// </summary>
    public abstract class SpaceView<T> : View where T : ShownStruct, new()
    {
        private const int One = 1, Entered = 2, Left = 3; // what a record says; 0: several fields changed
        private const ulong Timed = 1 << 21; // the sequence numbers of sources from this number on are milliseconds

        private struct Happened
        {
            internal Seen<T> Of;
            internal int Event;
            internal byte[] Data;
        }

        private readonly Dictionary<int, Seen<T>> seen = new Dictionary<int, Seen<T>>();
        private readonly Listeners<Action<Seen<T>>> entering = new Listeners<Action<Seen<T>>>(), leaving = new Listeners<Action<Seen<T>>>();
        private readonly Listeners<Action<Seen<T>, int>> changing = new Listeners<Action<Seen<T>, int>>();
        private readonly Listeners<Action<Seen<T>, int, byte[]>> happening = new Listeners<Action<Seen<T>, int, byte[]>>();
        private readonly Listeners<Action<long?, long>> framing = new Listeners<Action<long?, long>>();
        private readonly List<Seen<T>> touched = new List<Seen<T>>(), dropped = new List<Seen<T>>();
        private readonly List<Happened> events = new List<Happened>();
        private readonly List<KeyValuePair<int, ulong>> left = new List<KeyValuePair<int, ulong>>(); // handles and cells
        private readonly T spare = new T(); // where changes go of what is not known
        private ulong side = 1, reach, centre, marks;
        private int own;

        internal SpaceView(int number) : base(number) { }

        /// <summary>The visible entities, by handle.</summary>
        public IReadOnlyDictionary<int, Seen<T>> All { get { return seen; } }

        /// <summary>Returns the entity with the given handle, or null if it is not visible.</summary>
        public Seen<T> Get(int handle)
        {
            Seen<T> e;
            return seen.TryGetValue(handle, out e) ? e : null;
        }

        /// <summary>The entity at the center of this client's area of interest, or null.</summary>
        public Seen<T> Own { get { return Get(own); } }

        /// <summary>Calls listener for each visible entity, and later for each entity that becomes visible. Dispose of the result to unsubscribe.</summary>
        public IDisposable OnEnter(Action<Seen<T>> listener)
        {
            foreach (var e in new List<Seen<T>>(seen.Values)) listener(e);
            return entering.Add(listener);
        }

        /// <summary>Calls listener with the bits of the changed fields. The generated constants name the bits. Dispose of the result to unsubscribe.</summary>
        public IDisposable OnChange(Action<Seen<T>, int> listener) { return changing.Add(listener); }

        /// <summary>Calls listener for each entity that is no longer visible. Dispose of the result to unsubscribe.</summary>
        public IDisposable OnLeave(Action<Seen<T>> listener) { return leaving.Add(listener); }

        /// <summary>Calls listener for each event that the server emits, with the game's event number and data. Dispose of the result to unsubscribe.</summary>
        public IDisposable OnEvent(Action<Seen<T>, int, byte[]> listener) { return happening.Add(listener); }

        /// <summary>
        /// Calls listener before the other listeners, with the time of each frame and the number of the server's space. The time
        /// is in milliseconds since that space was opened, or null if the server is too old to send it.
        /// </summary>
        public IDisposable OnFrame(Action<long?, long> listener) { return framing.Add(listener); }

        private void TellFrame()
        {
            foreach (var one in framing.All)
            {
                try
                {
                    if (one.Call != null) one.Call(Source >= Timed ? (long?)Sequence : null, (long)Source);
                }
                catch (Exception mistake) { Note(mistake); }
            }
        }

        internal override void Take(int what, Changes changes)
        {
            bool other;
            if (!Counts(what, changes, true, out other)) return;
            if (what == Everything && other)
            {
                Clear(); // handles mean others now
                Tell();
            }
            try
            {
                if (what == Everything) ShowEverything(changes);
                else if (what == Changed) Frame(changes);
                else
                {
                    Clear();
                    IsShown = false;
                }
            }
            catch (MalformedException)
            {
                IsShown = false; // what comes next builds on this
                throw;
            }
            finally
            {
                TellFrame();
                Tell();
            }
            Complain();
        }

        internal override void Empty()
        {
            IsShown = false;
            Clear();
            Tell();
        }

        private void ShowEverything(Changes c)
        {
            marks++;
            side = c.Number();
            reach = c.Number();
            own = (int)c.Number();
            if (side == 0 || side > 1 << 16) throw new MalformedException("changes have a grid of " + side);
            Frame(c);
            foreach (var e in seen.Values) if (e.Mark != marks) dropped.Add(e);
            Drop();
        }

        private void Frame(Changes c)
        {
            var before = centre;
            centre = c.Number();
            left.Clear();
            while (c.More)
            {
                var cell = c.Number();
                var length = c.Number();
                Section(c, cell, (ulong)c.At + length);
            }
            // Who has left one cell may have come into another.
            foreach (var gone in left)
            {
                var e = Get(gone.Key);
                if (e != null && e.Cell == gone.Value) dropped.Add(e);
            }
            Drop();
            // What is out of sight goes last, because some may have come along.
            if (centre == before) return;
            foreach (var e in seen.Values) if (!Sees(e.Cell)) dropped.Add(e);
            Drop();
        }

        private bool Sees(ulong cell) { return Apart(cell % side, centre % side) <= reach && Apart(cell / side, centre / side) <= reach; }

        private static ulong Apart(ulong a, ulong b) { return a > b ? a - b : b - a; }

        private void Section(Changes c, ulong cell, ulong end)
        {
            ulong handle = 0;
            Seen<T> e = null;
            while ((ulong)c.At < end)
            {
                var v = c.Number();
                if (v == 0)
                {
                    var number = (int)c.Number();
                    var data = c.Bytes();
                    if (e != null) events.Add(new Happened { Of = e, Event = number, Data = data });
                    continue;
                }
                handle += v >> 2;
                var what = (int)(v & 3);
                e = Get((int)handle);
                if (what == Left)
                {
                    left.Add(new KeyValuePair<int, ulong>((int)handle, cell));
                    continue;
                }
                if (what == Entered) e = Enter((int)handle, e);
                var fields = Record(c, e == null ? spare : e.Next ?? e.State, what == One);
                if (e == null) continue; // the push that showed it was lost
                e.Cell = cell;
                e.Mark = marks;
                if (fields == 0 && e.Next == null) continue;
                e.Fields |= fields;
                Touch(e);
            }
            if ((ulong)c.At != end) throw new MalformedException("changes have a record that is too long");
        }

        private static int Record(Changes c, T state, bool one)
        {
            var fields = 0;
            for (ulong tag; (tag = c.Number()) != 0;)
            {
                fields |= state.Field(c, tag);
                if (one) break;
            }
            return fields;
        }

        /// <summary>Makes room for a value that is shown in full.</summary>
        private Seen<T> Enter(int handle, Seen<T> known)
        {
            if (known != null)
            {
                known.Next = new T();
                return known;
            }
            var e = new Seen<T>(handle, new T());
            seen.Add(handle, e);
            Touch(e);
            return e;
        }

        private void Touch(Seen<T> e)
        {
            if (e.IsTouched) return;
            e.IsTouched = true;
            touched.Add(e);
        }

        private void Clear()
        {
            dropped.AddRange(seen.Values);
            Drop();
        }

        private void Drop()
        {
            foreach (var e in dropped)
            {
                seen.Remove(e.Handle);
                Touch(e);
            }
            dropped.Clear();
        }

        private void Tell()
        {
            foreach (var e in touched)
            {
                if (e.Next != null) e.Fields = e.State.Copy(e.Next);
                e.Next = null;
                if (e.Fields != 0) e.State.Version++;
            }
            foreach (var e in touched) if (e.IsNew) Call(entering, e);
            foreach (var e in touched)
            {
                if (e.IsNew || e.Fields == 0) continue;
                foreach (var one in changing.All)
                {
                    try
                    {
                        if (one.Call != null) one.Call(e, e.Fields);
                    }
                    catch (Exception mistake) { Note(mistake); }
                }
            }
            foreach (var happened in events)
            {
                foreach (var one in happening.All)
                {
                    try
                    {
                        if (one.Call != null) one.Call(happened.Of, happened.Event, happened.Data);
                    }
                    catch (Exception mistake) { Note(mistake); }
                }
            }
            foreach (var e in touched)
            {
                e.Fields = 0;
                e.IsNew = e.IsTouched = false;
                if (Get(e.Handle) != e) Call(leaving, e);
            }
            touched.Clear();
            events.Clear();
        }

        private void Call(Listeners<Action<Seen<T>>> listeners, Seen<T> e)
        {
            foreach (var one in listeners.All)
            {
                try
                {
                    if (one.Call != null) one.Call(e);
                }
                catch (Exception mistake) { Note(mistake); }
            }
        }
    }
}

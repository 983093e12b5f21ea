namespace Troupe
{
    /// <summary>A synchronized struct, list or map. It is updated in place.</summary>
    public abstract class ShownPart
    {
        internal int Version; // grows when something in it changes

        /// <summary>Applies the changes up to the end of their group, 0: of the push, and reports whether something differs now.</summary>
        internal abstract bool Read(Changes from, ulong end);

        /// <summary>Takes the contents of other, which has the same type and must not be used afterward.</summary>
        internal abstract bool Become(ShownPart other);
    }

    /// <summary>A synchronized struct.</summary>
    public abstract class ShownStruct : ShownPart
    {
        /// <summary>Reads one field and returns its bit if it changed, otherwise 0.</summary>
        internal abstract int Field(Changes from, ulong tag);

        /// <summary>Returns the bits of the fields that differ.</summary>
        internal abstract int Copy(ShownStruct other);

        /// <summary>Returns the bit of the field at the given position. The 31st and later fields share one bit.</summary>
        internal static int Bit(bool differs, int place) { return differs ? 1 << Math.Min(place, 30) : 0; }

        internal override bool Read(Changes from, ulong end)
        {
            var differs = 0;
            for (ulong tag; (tag = from.Next(end)) != 0;) differs |= Field(from, tag);
            if (differs != 0) Version++;
            return differs != 0;
        }

        internal override bool Become(ShownPart other)
        {
            var differs = Copy((ShownStruct)other) != 0;
            if (differs) Version++;
            return differs;
        }
    }

    /// <summary>A synchronized list.</summary>
    public sealed class ShownList<T> : ShownPart, IReadOnlyList<T>
    {
        private readonly Form<T> form;
        private readonly List<T> items = new List<T>();
        private readonly bool isSlice;

        /// <summary>length is the length of a Go array, or 0 for a slice.</summary>
        internal ShownList(Form<T> form, int length)
        {
            this.form = form;
            isSlice = length == 0;
            while (items.Count < length) items.Add(form.Zero());
        }

        public int Count { get { return items.Count; } }
        public T this[int index] { get { return items[index]; } }
        public List<T>.Enumerator GetEnumerator() { return items.GetEnumerator(); }
        IEnumerator<T> IEnumerable<T>.GetEnumerator() { return items.GetEnumerator(); }
        System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator() { return items.GetEnumerator(); }

        internal override bool Read(Changes from, ulong end)
        {
            var at = 0;
            var differs = false;
            for (ulong tag; (tag = from.Next(end)) != 0;)
            {
                if (tag == 1 << 3) differs |= Cut(from.AtMost(items.Count));
                else if (tag == 2 << 3) at = from.AtMost(items.Count);
                else if (!isSlice && at >= items.Count) from.Skip(tag); // the server's array is longer
                else if (tag == 5 << 3 && isSlice) differs |= Remove(Math.Min(at, items.Count), from);
                else if (tag == 6 << 3 && isSlice) differs |= Insert(Math.Min(at, items.Count), from);
                else if (tag >> 3 != 3 || !form.Takes(tag)) from.Skip(tag);
                else
                {
                    if (at == items.Count)
                    {
                        items.Add(form.Zero());
                        differs = true;
                    }
                    var item = items[at];
                    if (form.Read(from, tag, ref item))
                    {
                        items[at] = item;
                        differs = true;
                    }
                    at++;
                }
            }
            if (differs) Version++;
            return differs;
        }

        private bool Remove(int at, Changes from)
        {
            var count = from.AtMost(items.Count - at);
            items.RemoveRange(at, count);
            return count > 0;
        }

        private bool Insert(int at, Changes from)
        {
            var count = from.Count();
            for (var i = 0; i < count; i++) items.Insert(at + i, form.Zero());
            return count > 0;
        }

        private bool Cut(int length)
        {
            if (length == items.Count) return false;
            items.RemoveRange(length, items.Count - length);
            return true;
        }

        internal override bool Become(ShownPart other)
        {
            var fresh = ((ShownList<T>)other).items;
            var differs = Cut(Math.Min(items.Count, fresh.Count));
            for (var i = 0; i < fresh.Count; i++)
            {
                if (i < items.Count)
                {
                    var item = items[i];
                    if (!form.Become(ref item, fresh[i])) continue;
                    items[i] = item;
                }
                else items.Add(fresh[i]);
                differs = true;
            }
            if (differs) Version++;
            return differs;
        }
    }

    /// <summary>A synchronized map.</summary>
    public sealed class ShownMap<K, V> : ShownPart, IReadOnlyDictionary<K, V>
    {
        private readonly Form<K> keys;
        private readonly Form<V> form;
        private readonly Dictionary<K, V> items = new Dictionary<K, V>();

        internal ShownMap(Form<K> keys, Form<V> form)
        {
            this.keys = keys;
            this.form = form;
        }

        public int Count { get { return items.Count; } }
        public V this[K key] { get { return items[key]; } }
        public bool ContainsKey(K key) { return items.ContainsKey(key); }
        public bool TryGetValue(K key, out V value) { return items.TryGetValue(key, out value); }

        /// <summary>Returns the value for key, or otherwise if the key is missing.</summary>
        public V Get(K key, V otherwise = default(V))
        {
            V value;
            return items.TryGetValue(key, out value) ? value : otherwise;
        }

        public Dictionary<K, V>.KeyCollection Keys { get { return items.Keys; } }
        public Dictionary<K, V>.ValueCollection Values { get { return items.Values; } }
        public Dictionary<K, V>.Enumerator GetEnumerator() { return items.GetEnumerator(); }
        IEnumerable<K> IReadOnlyDictionary<K, V>.Keys { get { return items.Keys; } }
        IEnumerable<V> IReadOnlyDictionary<K, V>.Values { get { return items.Values; } }
        IEnumerator<KeyValuePair<K, V>> IEnumerable<KeyValuePair<K, V>>.GetEnumerator() { return items.GetEnumerator(); }
        System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator() { return items.GetEnumerator(); }

        internal override bool Read(Changes from, ulong end)
        {
            var key = keys.Zero();
            var differs = false;
            for (ulong tag; (tag = from.Next(end)) != 0;)
            {
                if (tag >> 3 == 1 && keys.Takes(tag)) keys.Read(from, tag, ref key);
                else if (tag >> 3 == 4 && keys.Takes(tag))
                {
                    var gone = keys.Zero();
                    keys.Read(from, tag, ref gone);
                    differs |= items.Remove(gone);
                }
                else if (tag >> 3 == 3 && form.Takes(tag))
                {
                    V item;
                    var known = items.TryGetValue(key, out item);
                    if (!known) item = form.Zero();
                    if (!form.Read(from, tag, ref item) && known) continue;
                    items[key] = item;
                    differs = true;
                }
                else from.Skip(tag);
            }
            if (differs) Version++;
            return differs;
        }

        internal override bool Become(ShownPart other)
        {
            var fresh = ((ShownMap<K, V>)other).items;
            var differs = false;
            List<K> gone = null;
            foreach (var e in items)
            {
                if (fresh.ContainsKey(e.Key)) continue;
                if (gone == null) gone = new List<K>();
                gone.Add(e.Key);
            }
            if (gone != null) foreach (var key in gone) differs |= items.Remove(key);
            foreach (var e in fresh)
            {
                V item;
                if (!items.TryGetValue(e.Key, out item)) item = e.Value;
                else if (!form.Become(ref item, e.Value)) continue;
                items[e.Key] = item;
                differs = true;
            }
            if (differs) Version++;
            return differs;
        }
    }

    /// <summary>Two to four floats that the server sends quantized.</summary>
    public struct Packed : IEquatable<Packed>
    {
        public float X, Y, Z, W;

        public bool Equals(Packed other) { return X == other.X && Y == other.Y && Z == other.Z && W == other.W; }
        public override bool Equals(object other) { return other is Packed && Equals((Packed)other); }
        public override int GetHashCode() { return X.GetHashCode() ^ Y.GetHashCode() << 8 ^ Z.GetHashCode() << 16 ^ W.GetHashCode() << 24; }
        public override string ToString() { return "(" + X + ", " + Y + ", " + Z + ", " + W + ")"; }
    }

    /// <summary>Decodes the changes to values of one type.</summary>
    internal abstract class Form<T>
    {
        private readonly ulong wire;

        protected Form(int wire) { this.wire = (ulong)wire; }

        /// <summary>Reports whether the tag has the wire type of this value.</summary>
        internal virtual bool Takes(ulong tag) { return (tag & 7) == wire; }

        internal abstract T Zero();

        /// <summary>Applies the data after the tag, and reports whether value changed.</summary>
        internal abstract bool Read(Changes from, ulong tag, ref T value);

        /// <summary>Makes value equal to fresh, and reports whether value changed.</summary>
        internal abstract bool Become(ref T value, T fresh);
    }

    /// <summary>Values that are replaced as a whole.</summary>
    internal class Plain<T> : Form<T>
    {
        private readonly Func<Changes, T> read;
        private readonly T zero;

        internal Plain(int wire, Func<Changes, T> read, T zero = default(T)) : base(wire)
        {
            this.read = read;
            this.zero = zero;
        }

        internal override T Zero() { return zero; }
        internal override bool Read(Changes from, ulong tag, ref T value) { return Become(ref value, read(from)); }
        protected virtual bool Same(T a, T b) { return EqualityComparer<T>.Default.Equals(a, b); }

        internal override bool Become(ref T value, T fresh)
        {
            if (Same(value, fresh)) return false;
            value = fresh;
            return true;
        }
    }

    internal sealed class PlainBytes : Plain<byte[]>
    {
        internal PlainBytes() : base(Changes.Long, c => c.Bytes(), new byte[0]) { }

        protected override bool Same(byte[] a, byte[] b)
        {
            if (a.Length != b.Length) return false;
            for (var i = 0; i < a.Length; i++) if (a[i] != b[i]) return false;
            return true;
        }
    }

    /// <summary>Structs, lists and maps.</summary>
    internal sealed class Group<T> : Form<T> where T : ShownPart
    {
        private readonly Func<T> make;

        internal Group(Func<T> make) : base(Changes.Open) { this.make = make; }

        internal override T Zero() { return make(); }
        internal override bool Read(Changes from, ulong tag, ref T value) { return value.Read(from, tag + 1); }
        internal override bool Become(ref T value, T fresh) { return value.Become(fresh); }
    }

    /// <summary>Values that may be null.</summary>
    internal sealed class Pointer<T> : Form<T>
    {
        private readonly Form<T> form;

        internal Pointer(Form<T> form) : base(Changes.Open) { this.form = form; }

        internal override bool Takes(ulong tag) { return (tag & 7) == Changes.Varint || base.Takes(tag); }
        internal override T Zero() { return default(T); }

        internal override bool Read(Changes from, ulong tag, ref T value)
        {
            var differs = value == null;
            if ((tag & 7) == Changes.Varint)
            {
                from.Number();
                value = default(T);
                return !differs;
            }
            if (differs) value = form.Zero();
            if (value is ShownStruct) return form.Read(from, tag, ref value) || differs;
            for (ulong inner; (inner = from.Next(tag + 1)) != 0;)
            {
                if (inner >> 3 == 3 && form.Takes(inner)) differs |= form.Read(from, inner, ref value);
                else from.Skip(inner);
            }
            return differs;
        }

        internal override bool Become(ref T value, T fresh)
        {
            if (value != null && fresh != null) return form.Become(ref value, fresh);
            if (value == null && fresh == null) return false;
            value = fresh;
            return true;
        }
    }

    /// <summary>Numbers and other value types that may be null.</summary>
    internal sealed class Maybe<T> : Form<T?> where T : struct
    {
        private readonly Form<T> form;

        internal Maybe(Form<T> form) : base(Changes.Open) { this.form = form; }

        internal override bool Takes(ulong tag) { return (tag & 7) == Changes.Varint || base.Takes(tag); }
        internal override T? Zero() { return null; }

        internal override bool Read(Changes from, ulong tag, ref T? value)
        {
            var was = value;
            if ((tag & 7) == Changes.Varint)
            {
                from.Number();
                value = null;
                return was.HasValue;
            }
            var now = was ?? form.Zero();
            var differs = !was.HasValue;
            for (ulong inner; (inner = from.Next(tag + 1)) != 0;)
            {
                if (inner >> 3 == 3 && form.Takes(inner)) differs |= form.Read(from, inner, ref now);
                else from.Skip(inner);
            }
            value = now;
            return differs;
        }

        internal override bool Become(ref T? value, T? fresh)
        {
            if (EqualityComparer<T?>.Default.Equals(value, fresh)) return false;
            value = fresh;
            return true;
        }
    }

    /// <summary>The forms that all views share.</summary>
    internal static class Forms
    {
        internal static readonly Form<bool> Bool = new Plain<bool>(Changes.Varint, c => c.Number() != 0);
        internal static readonly Form<uint> UInt = new Plain<uint>(Changes.Varint, c => (uint)c.Number());
        internal static readonly Form<int> Int = new Plain<int>(Changes.Varint, c => (int)c.Signed());
        internal static readonly Form<ulong> ULong = new Plain<ulong>(Changes.Varint, c => c.Number());
        internal static readonly Form<long> Long = new Plain<long>(Changes.Varint, c => c.Signed());
        internal static readonly Form<float> Float = new Plain<float>(Changes.Fixed32, c => c.Float());
        internal static readonly Form<double> Double = new Plain<double>(Changes.Fixed64, c => c.Double());
        internal static readonly Form<string> Text = new Plain<string>(Changes.Long, c => c.Text(), "");
        internal static readonly Form<byte[]> Bytes = new PlainBytes();
        internal static readonly Form<DateTime?> Time = new Plain<DateTime?>(Changes.Varint, c => c.Time());
        internal static readonly Form<TimeSpan> Duration = new Plain<TimeSpan>(Changes.Varint, c => new TimeSpan(c.Signed() / 100));

        internal static Form<float> Steps(float per) { return new Plain<float>(Changes.Varint, c => c.Signed() / per); }
        internal static Form<double> Steps(double per) { return new Plain<double>(Changes.Varint, c => c.Signed() / per); }
        internal static Form<Packed> Pack(int count, double per) { return new Plain<Packed>(count == 2 ? Changes.Fixed32 : Changes.Fixed64, c => c.Floats(count, per)); }
        internal static Form<T> Struct<T>() where T : ShownStruct, new() { return new Group<T>(() => new T()); }
        internal static Form<ShownList<T>> List<T>(Form<T> form, int length) { return new Group<ShownList<T>>(() => new ShownList<T>(form, length)); }
        internal static Form<ShownMap<K, V>> Map<K, V>(Form<K> keys, Form<V> form) { return new Group<ShownMap<K, V>>(() => new ShownMap<K, V>(keys, form)); }
    }

    /// <summary>Reads a push of the server's package live: protobuf, with groups for structs, maps and lists.</summary>
    internal sealed class Changes
    {
        internal const int Varint = 0, Fixed64 = 1, Long = 2, Open = 3, Fixed32 = 5; // wire types
        private const int MaxDepth = 100;

        private byte[] buffer;
        private int end;

        /// <summary>How many bytes were read.</summary>
        internal int At;

        internal void Begin(byte[] push)
        {
            buffer = push;
            At = 0;
            end = push.Length;
        }

        internal bool More { get { return At < end; } }

        internal ulong Number()
        {
            ulong v = 0;
            for (var shift = 0; shift < 70 && At < end; shift += 7)
            {
                var b = buffer[At++];
                v |= (ulong)(b & 0x7f) << shift;
                if (b < 0x80) return v;
            }
            throw new MalformedException("changes are cut off");
        }

        internal long Signed()
        {
            var v = Number();
            return (long)(v >> 1) ^ -(long)(v & 1);
        }

        internal int AtMost(int most) { return (int)Math.Min(Number(), (ulong)most); }

        /// <summary>Reads the number of values that follow, each of at least one byte.</summary>
        internal int Count()
        {
            var count = Number();
            if (count > (ulong)(end - At)) throw new MalformedException("changes are cut off");
            return (int)count;
        }

        /// <summary>Skips bytes and returns their offset.</summary>
        private int Pass(ulong size)
        {
            if (size > (ulong)(end - At)) throw new MalformedException("changes are cut off");
            At += (int)size;
            return At - (int)size;
        }

        internal float Float() { return BitConverter.ToSingle(buffer, Pass(4)); }
        internal double Double() { return BitConverter.ToDouble(buffer, Pass(8)); }

        internal Packed Floats(int count, double per)
        {
            var from = Pass(count == 2 ? 4UL : 8UL);
            var p = new Packed { X = Step(from, per), Y = Step(from + 2, per) };
            if (count > 2) p.Z = Step(from + 4, per);
            if (count > 3) p.W = Step(from + 6, per);
            return p;
        }

        private float Step(int at, double per) { return (float)((buffer[at] | buffer[at + 1] << 8) / per); }

        internal byte[] Bytes()
        {
            var size = Number();
            var from = Pass(size);
            var bytes = new byte[size];
            Buffer.BlockCopy(buffer, from, bytes, 0, bytes.Length);
            return bytes;
        }

        /// <summary>Reads UTF-8. Each invalid byte becomes U+FFFD, as in the other clients.</summary>
        internal string Text()
        {
            var size = Number();
            var from = Pass(size);
            try
            {
                return Wire.Utf8.GetString(buffer, from, (int)size);
            }
            catch (DecoderFallbackException)
            {
                var text = new StringBuilder();
                for (var at = from; at < At;)
                {
                    var length = 1;
                    while (length < 4 && !Valid(at, length)) length++;
                    if (length > 3 && !Valid(at, length))
                    {
                        text.Append('\uFFFD');
                        at++;
                        continue;
                    }
                    text.Append(Wire.Utf8.GetString(buffer, at, length));
                    at += length;
                }
                return text.ToString();
            }
        }

        private bool Valid(int at, int length)
        {
            if (at + length > At) return false;
            try
            {
                return Wire.Utf8.GetCharCount(buffer, at, length) > 0;
            }
            catch (DecoderFallbackException)
            {
                return false;
            }
        }

        /// <summary>Reads a time. Go's zero time is null. Times outside the range of DateTime are clamped.</summary>
        internal DateTime? Time()
        {
            var v = Number();
            if (v == 0) return null;
            v--;
            var ms = (long)(v >> 1) ^ -(long)(v & 1);
            var least = -Wire.UnixEpoch.Ticks / TimeSpan.TicksPerMillisecond;
            var most = (DateTime.MaxValue.Ticks - Wire.UnixEpoch.Ticks) / TimeSpan.TicksPerMillisecond;
            return Wire.UnixEpoch.AddTicks(Math.Min(Math.Max(ms, least), most) * TimeSpan.TicksPerMillisecond);
        }

        /// <summary>Returns the tag of the next field, or 0 at the end of the group. An end of 0 means the end of the push.</summary>
        internal ulong Next(ulong end)
        {
            if (end == 0 && !More) return 0;
            var tag = Number();
            if (tag == end) return 0;
            return tag >> 3 != 0 ? tag : throw new MalformedException("changes have tag " + tag);
        }

        internal void Skip(ulong tag) { Skip(tag, 0); }

        private void Skip(ulong tag, int depth)
        {
            switch ((int)(tag & 7))
            {
                case Varint: Number(); return;
                case Fixed64: Pass(8); return;
                case Fixed32: Pass(4); return;
                case Long: Pass(Number()); return;
                case Open:
                    if (depth > MaxDepth) throw new MalformedException("changes are nested too deeply");
                    for (ulong inner; (inner = Next(tag + 1)) != 0;) Skip(inner, depth + 1);
                    return;
            }
            throw new MalformedException("changes have tag " + tag);
        }

        /// <summary>Throws unless all remaining fields are well-formed, so that a push is never applied partially.</summary>
        internal void Check()
        {
            var from = At;
            for (ulong tag; (tag = Next(0)) != 0;) Skip(tag);
            At = from;
        }

        /// <summary>Reads a field into value, or skips it if it has another type. Reports whether value changed.</summary>
        internal bool Read<T>(Form<T> form, ulong tag, ref T value)
        {
            if (form.Takes(tag)) return form.Read(this, tag, ref value);
            Skip(tag);
            return false;
        }

        internal int Unknown(ulong tag)
        {
            Skip(tag);
            return 0;
        }
    }

    /// <summary>Callbacks of the game, called until they are disposed of. Complain rethrows their exceptions.</summary>
    internal sealed class Listeners<F> where F : class
    {
        internal sealed class One : IDisposable
        {
            private readonly Listeners<F> of;
            internal F Call; // null: ended

            internal One(Listeners<F> of, F call)
            {
                this.of = of;
                Call = call;
            }

            public void Dispose()
            {
                Call = null;
                of.All = Array.FindAll(of.All, one => one != this);
            }
        }

        /// <summary>Replaced, never changed: calls that are under way go on.</summary>
        internal One[] All = new One[0];

        internal IDisposable Add(F call)
        {
            if (call == null) throw new ArgumentNullException("call");
            var one = new One(this, call);
            var more = new One[All.Length + 1];
            All.CopyTo(more, 0);
            more[All.Length] = one;
            All = more;
            return one;
        }
    }

    /// <summary>State that the server synchronizes to this client. `troupe gen -cs` writes a subclass for each type. Pass it to Views.</summary>
    public abstract class View
    {
        internal const int Changed = 0, Everything = 1, Gone = 2, Part = 3;

        /// <summary>The number that identifies the view on the server.</summary>
        public int Number { get; private set; }

        /// <summary>The slot of the server's Viewer.InSlot, for several views of one type. Set it before you pass the view to Views.</summary>
        public byte Slot { get; set; }

        /// <summary>Whether the server is currently synchronizing this view.</summary>
        public bool IsShown { get; internal set; }

        private ulong source, seq, generation, epoch, viewer;
        private bool stale; // there was no snapshot in the new session
        private List<Exception> mistakes;

        internal View(int number) { Number = number; }

        /// <summary>Reads the front of a push, and reports whether it counts: late ones of a source that was left do not.</summary>
        internal bool Counts(int what, Changes changes, bool repeats, out bool other)
        {
            var from = changes.Number();
            var number = changes.Number();
            other = from != source;
            if (what == Everything)
            {
                ulong g = changes.Number(), e = changes.Number(), v = changes.Number();
                if (g != generation ? g < generation : e != epoch ? e < epoch : v < viewer) return false;
                generation = g;
                epoch = e;
                viewer = v;
                source = from;
                IsShown = true;
                stale = false;
            }
            else if (!IsShown || other || number < seq || number == seq && !repeats) return false;
            seq = number;
            return true;
        }

        internal ulong Source { get { return source; } }

        internal ulong Sequence { get { return seq; } }

        internal abstract void Take(int what, Changes changes);

        /// <summary>Removes the state and calls the listeners. Complain throws their exceptions.</summary>
        internal abstract void Empty();

        /// <summary>Takes one of the pushes with which the client reports a new session.</summary>
        internal void Renew(int what)
        {
            if (what == Changed)
            {
                stale = true;
                generation = epoch = viewer = 0; // viewers are ordered within one session
            }
            else if (what == Gone && stale)
            {
                stale = false;
                Empty();
            }
        }

        /// <summary>Keeps an exception of the game's code until all others were called.</summary>
        internal void Note(Exception mistake)
        {
            if (mistakes == null) mistakes = new List<Exception>();
            mistakes.Add(mistake);
        }

        internal void Complain()
        {
            var all = mistakes;
            mistakes = null;
            if (all == null) return;
            if (all.Count == 1) System.Runtime.ExceptionServices.ExceptionDispatchInfo.Capture(all[0]).Throw();
            throw new AggregateException(all);
        }
    }

    /// <summary>
    /// The synchronized state of one actor. Keep the object for the lifetime of the game: after a reconnect or a new
    /// session, only the differences are applied. A view that the server does not show again in a new session is emptied after 1 s.
    /// </summary>
    public abstract class View<T> : View where T : ShownStruct, new()
    {
        private readonly Listeners<Action> listeners = new Listeners<Action>();

        internal View(int number) : base(number) { State = new T(); }

        /// <summary>The state. It is always the same object, updated in place. Its fields are zero while the server sends no state.</summary>
        public T State { get; private set; }

        /// <summary>Calls listener after each change, until the result is disposed of.</summary>
        public IDisposable Subscribe(Action listener) { return listeners.Add(listener); }

        /// <summary>
        /// Calls listener with the result of select: immediately, and whenever the result changes, including changes inside a
        /// struct, list or map. The second argument is the previous value, which is the same object if it was updated in place.
        /// </summary>
        public IDisposable On<V>(Func<T, V> select, Action<V, V> listener)
        {
            var last = select(State);
            var version = Selected<V>.Version(last);
            listener(last, default(V));
            return listeners.Add(() =>
            {
                var now = select(State);
                var at = Selected<V>.Version(now);
                if (at == version && EqualityComparer<V>.Default.Equals(now, last)) return;
                var before = last;
                last = now;
                version = at;
                listener(now, before);
            });
        }

        private static class Selected<V>
        {
            private static readonly bool MayBePart = !typeof(V).IsValueType; // numbers are not boxed to find out

            internal static int Version(V value)
            {
                var part = MayBePart ? value as ShownPart : null;
                return part == null ? 0 : part.Version;
            }
        }

        internal override void Take(int what, Changes changes)
        {
            bool other;
            if (!Counts(what, changes, false, out other)) return;
            try
            {
                changes.Check();
            }
            catch (MalformedException)
            {
                IsShown = false; // what comes next builds on this
                throw;
            }
            if (what == Changed) Tell(State.Read(changes, 0));
            else if (what == Everything)
            {
                var fresh = new T();
                fresh.Read(changes, 0);
                Tell(State.Become(fresh));
            }
            else Empty();
            Complain();
        }

        internal override void Empty()
        {
            IsShown = false;
            Tell(State.Become(new T()));
        }

        private void Tell(bool differs)
        {
            if (!differs) return;
            foreach (var one in listeners.All)
            {
                try
                {
                    var call = one.Call;
                    if (call != null) call();
                }
                catch (Exception e) { Note(e); }
            }
        }
    }

    /// <summary>Applies the pushes of a session to their views. Use it only on the thread that runs the session's callbacks.</summary>
    public sealed class Views
    {
        /// <summary>The value for ClientOptions.ListEdits: this code supports insertions into lists and removals from them.</summary>
        public const bool ListEdits = true;

        private const int Event = 127;

        private readonly Dictionary<int, View> views = new Dictionary<int, View>();
        private readonly Dictionary<int, Whole> parts = new Dictionary<int, Whole>();
        private readonly Changes changes = new Changes();
        private readonly Action<string> reload;

        public Views(params View[] views) : this(null, views) { }

        /// <summary>reload is a method of the session. It is called with the reason when a push does not match its view.</summary>
        public Views(Action<string> reload, params View[] views)
        {
            this.reload = reload;
            foreach (var view in views) this.views.Add(view.Number + (view.Slot << 20), view);
        }

        /// <summary>
        /// Applies a push and reports whether it was a push for views. If the push does not match its view, the view keeps its state until
        /// the server sends a full snapshot, and without a reload, a MalformedException is thrown. Exceptions of listeners are also thrown here.
        /// </summary>
        public bool Take(int number, byte[] data)
        {
            if (number != Event) return false;
            try
            {
                Apply(data);
            }
            catch (MalformedException e)
            {
                if (reload == null) throw;
                reload(e.Message);
            }
            return true;
        }

        private void Apply(byte[] data)
        {
            changes.Begin(data);
            var first = changes.Number();
            View view;
            var number = (int)(first >> 2);
            if (number == 0) Renew((int)first);
            if (!views.TryGetValue(number, out view)) return;
            if ((first & 3) == View.Part)
            {
                Whole whole;
                if (!parts.TryGetValue(number, out whole)) parts.Add(number, whole = new Whole());
                var push = whole.Add(changes, data);
                if (push == null) return;
                changes.Begin(push);
                first = changes.Number();
            }
            view.Take((int)(first & 3), changes);
        }

        /// <summary>Passes the client's report of a new session to all views, also if a listener throws.</summary>
        private void Renew(int what)
        {
            foreach (var view in views.Values) view.Renew(what);
            foreach (var view in views.Values) view.Complain();
        }

        /// <summary>Reassembles large pushes, which arrive in parts.</summary>
        private sealed class Whole
        {
            private ulong source, seq;
            private System.IO.MemoryStream joined;

            /// <summary>Adds a part, and returns the whole push with the last one, else null.</summary>
            internal byte[] Add(Changes part, byte[] data)
            {
                ulong from = part.Number(), number = part.Number(), size = part.Number(), at = part.Number();
                if (at == 0)
                {
                    source = from;
                    seq = number;
                    joined = new System.IO.MemoryStream();
                }
                if (joined == null || from != source || number != seq || at != (ulong)joined.Length) return null; // the begin was lost
                joined.Write(data, part.At, data.Length - part.At);
                if ((ulong)joined.Length < size) return null;
                var push = joined.ToArray();
                joined = null;
                return push;
            }
        }
    }
}

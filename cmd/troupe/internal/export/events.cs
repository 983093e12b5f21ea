namespace Troupe
{
    /// <summary>Receives the one-time events of one type that a room emits.</summary>
    public abstract class EventView<T> : View where T : ShownStruct, new()
    {
        private readonly Listeners<Action<T>> listeners = new Listeners<Action<T>>();

        internal EventView(int number) : base(number) { }

        /// <summary>Calls listener with each event, until the result is disposed of. The listener may keep the event.</summary>
        public IDisposable Subscribe(Action<T> listener) { return listeners.Add(listener); }

        internal override void Take(int what, Changes changes)
        {
            bool other;
            if (what != Everything || !Counts(what, changes, false, out other)) return;
            changes.Check();
            var received = new T();
            received.Read(changes, 0);
            foreach (var one in listeners.All)
            {
                try
                {
                    var call = one.Call;
                    if (call != null) call(received);
                }
                catch (Exception e) { Note(e); }
            }
            Complain();
        }

        internal override void Empty() { }
    }
}

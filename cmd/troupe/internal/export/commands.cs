    /// <summary>Sends the commands of one kind of room through the player's own actor.</summary>
    internal sealed class CommandCaller
    {
        private readonly ICaller player;
        private readonly string kind;

        internal CommandCaller(ICaller player, string kind)
        {
            this.player = player;
            this.kind = kind;
        }

        internal async Task<byte[]> Call(int method, byte[] args)
        {
            var r = new Reader(await player.Call(ROOM_CALL, Wrap(method, args), null));
            var reply = new byte[0];
            while (r.More)
            {
                var tag = r.Varint();
                if (tag == 10) reply = r.Bytes();
                else r.Skip(tag, 1);
            }
            return reply;
        }

        internal void Send(int method, byte[] args)
        {
            player.Send(ROOM_SEND, Wrap(method, args), null);
        }

        private byte[] Wrap(int method, byte[] args)
        {
            var w = new Writer();
            w.Varint(10);
            w.String(kind);
            w.Varint(16);
            w.Int32(method);
            if (args.Length > 0)
            {
                w.Varint(26);
                w.Bytes(args);
            }
            return w.Finish();
        }
    }

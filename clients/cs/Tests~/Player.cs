// SPDX-License-Identifier: MIT

using System;
using System.Collections.Concurrent;
using System.Collections.Generic;
using System.Linq;
using System.Threading;
using System.Threading.Tasks;
using TalkClient;

namespace Troupe.Tests
{
    /// <summary>Plays the part of a client; the lines are those of clients/ts/test/player.mjs.</summary>
    internal sealed class Player
    {
        private readonly Dictionary<string, string> hosts = new Dictionary<string, string>();
        private Client client;
        private Views views = new Views();
        private TaskCompletionSource<Ticket> login;
        private int silence = -1; // milliseconds; other scripts may take any time

        internal static int Run()
        {
            var lines = new BlockingCollection<string>();
            new Thread(() =>
            {
                for (string line; (line = Console.ReadLine()) != null;) lines.Add(line);
                lines.CompleteAdding();
            }) { IsBackground = true }.Start();
            var player = new Player();
            while (!lines.IsCompleted)
            {
                if (lines.TryTake(out var line, 1)) player.Obey(line.Split(' '));
                player.client?.Update();
            }
            return 0;
        }

        private static void Say(params object[] words) => Console.WriteLine(string.Join(" ", words).TrimEnd());

        private void Obey(string[] words)
        {
            switch (words[0])
            {
                case "start":
                    Start(words);
                    return;
                case "silence":
                    silence = int.Parse(words[1]);
                    return;
                case "mirror":
                    AddMirrors();
                    return;
                case "ticket":
                    login.SetResult(new Ticket(words[1], words[2]));
                    return;
                case "answer":
                    try
                    {
                        login.SetResult(Ticket.Read(int.Parse(words[1]), string.Join(" ", words.Skip(2))));
                    }
                    catch (Exception e) { login.SetException(e); }
                    return;
                case "call":
                    _ = Call(words[1], int.Parse(words[2]), Hex.Decode(words[3]));
                    return;
                case "send":
                    client.Send(int.Parse(words[1]), Hex.Decode(words[2]));
                    return;
                case "break":
                    client.Break();
                    return;
                case "close":
                    client.Close();
                    return;
            }
            throw new ArgumentException("no command " + words[0]);
        }

        private void Start(string[] words)
        {
            foreach (var gate in words.Skip(3)) hosts.Add(gate.Split('=')[0], gate.Split('=')[1]);
            client = new Client(new ClientOptions
            {
                Device = words[1],
                Name = "player",
                ListEdits = Views.ListEdits,
                CallTimeout = TimeSpan.FromMilliseconds(int.Parse(words[2])),
                SilenceTimeout = TimeSpan.FromMilliseconds(silence),
                ConnectTimeout = TimeSpan.FromMinutes(2), // no script waits for it, and a busy machine must not reach it
                BackoffMin = TimeSpan.FromMilliseconds(5),
                BackoffMax = TimeSpan.FromMilliseconds(50),
                Connect = url => Transport.Open(hosts.First(host => url.Contains(host.Key)).Value),
                OnPush = push => { if (!views.Take(push.Event, push.Data)) Say("push", push.Event, Hex.Encode(push.Data)); },
                OnState = e => Say("state", e.State.ToString().ToLowerInvariant(), e.State == ClientState.Lossy ? e.Lost.ToString() : e.State == ClientState.Disconnected ? "" : e.Text),
                Login = () =>
                {
                    login = new TaskCompletionSource<Ticket>();
                    Say("login");
                    return login.Task;
                },
            });
            client.DetectsSleep = false; // the scripts count pings
        }

        private void AddMirrors()
        {
            var view = new SampleView();
            var space = new BeastSpace();
            var text = "";
            view.Subscribe(() =>
            {
                if (view.State.Text != text) Say("view", view.State.Text);
                text = view.State.Text;
            });
            space.OnEnter(e => Say("space enter", e.State.Name));
            space.OnChange((e, _) => Say("space change", e.State.Name));
            space.OnLeave(e => Say("space leave", e.State.Name));
            views = new Views(view, space);
        }

        private async Task Call(string id, int method, byte[] args)
        {
            try
            {
                Say("reply", id, Hex.Encode(await client.Call(method, args)));
            }
            catch (StatusException e) { Say("status", id, e.Code, e.User, e.Message); }
            catch (InDoubtException) { Say("doubt", id); }
            catch (ClosedException) { Say("closed", id); }
        }
    }
}

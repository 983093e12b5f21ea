// SPDX-License-Identifier: MIT

using System;
using System.Threading;
using System.Threading.Tasks;
using TalkClient;

namespace Troupe.Tests
{
    /// <summary>Plays the duel of gate/conversations/rooms_test.go, as clients/ts/test/duel.mjs does.</summary>
    internal static class Duel
    {
        internal static int Run(string url, string token)
        {
            var profile = new ProfileView();
            var table = new TableView();
            var raises = new RaiseEvents();
            var raised = "raises";
            raises.Subscribe(e => raised += $" {e.By}:{e.Amount}:{table.State.Pot}");
            var views = new Views(profile, table, raises);
            var client = new Client(new ClientOptions
            {
                Login = () => Task.FromResult(new Ticket(url, token)),
                OnPush = push => views.Take(push.Event, push.Data),
            });
            var duel = new DuelClient(client.Call, client.Send);

            void Until(Func<bool> condition)
            {
                for (; !condition(); Thread.Sleep(1)) client.Update();
            }

            T Wait<T>(T call) where T : Task
            {
                Until(() => call.IsCompleted);
                call.GetAwaiter().GetResult();
                return call;
            }

            string Refusal(Task call)
            {
                var refusal = Check.Throws<StatusException>(() => Wait(call));
                return $"{refusal.Code} {refusal.User}";
            }

            Until(() => profile.State.At.Playing);
            var seat = profile.State.At.Seat;
            Until(() => table.State.Info.Members.Count > seat && table.State.Info.Members[seat].Status == Status.Present);
            Console.WriteLine($"seated {profile.State.At.Kind} {seat} {table.State.Info.Members[seat].Name}");
            var pick = Wait(duel.Pick(Card.Shield)).Result;
            Console.WriteLine($"pick {pick.By} {pick.Picked}");
            Console.WriteLine($"pot {Wait(duel.Pot()).Result}");
            Console.WriteLine($"bid {Wait(duel.Bid(4)).Result}");
            Console.WriteLine($"overbid {Refusal(duel.Bid(7))}");
            Console.WriteLine($"pot {Wait(duel.Pot()).Result}");
            Console.WriteLine($"say {Wait(duel.Say(new string('ä', 98))).Result.Length}");
            Console.WriteLine($"oversize {Refusal(duel.Say(new string('ä', 99)))}");
            Wait(duel.Steer(3, 4));
            duel.SendSteer(5, -6);
            Until(() => table.State.X == 5);
            Console.WriteLine($"steered {table.State.Steered} {table.State.Y}");
            Console.WriteLine(raised);
            Wait(new DuelistClient(client.Call, client.Send).Leave());
            Console.WriteLine($"left {Refusal(duel.Pot())}");
            client.Close();
            return 0;
        }
    }
}

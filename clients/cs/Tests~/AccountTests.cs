// SPDX-License-Identifier: MIT

using System;
using System.Threading;
using System.Threading.Tasks;

namespace Troupe.Tests
{
    internal static class AccountTests
    {
        public static void TellsARefusalFromTrouble()
        {
            Ticket Login(int status, string text) => new Account("http://127.0.0.1:1") { Post = (_, _) => Task.FromResult((status, text)) }.Login().GetAwaiter().GetResult();
            Check.Equal("sign in", Check.Throws<RefusedException>(() => Login(403, "{\"code\":\"token\",\"error\":\"sign in\"}")).Message);
            Check.Equal("throttled", Check.Throws<AccountException>(() => Login(429, "{\"code\":\"throttled\",\"error\":\"wait\"}")).Code);
            Check.Equal("status 200", Check.Throws<AccountException>(() => Login(200, "<html>")).Message);
        }

        private static Account Answering(int status, string text) =>
            new Account("http://127.0.0.1:1") { Token = "1.GUEST", Post = (_, _) => Task.FromResult((status, text)) };

        public static void KeepsItsToken()
        {
            foreach (var (action, token, want) in new[] { ("info", "", "1.GUEST"), ("confirm", "2.B", "1.GUEST"), ("signin", "", "1.GUEST"), ("signin", "2.B", "2.B"), ("signout", "", "") })
            {
                var account = Answering(200, "{\"token\":\"" + token + "\"}");
                account.Do(action).Wait();
                Check.Equal(want, account.Token, action);
            }
        }

        public static void HasTheRetryDelay()
        {
            var refusal = Check.Throws<AccountException>(() => Answering(429, "{\"code\":\"throttled\",\"retryAfter\":7}").Do("signin").GetAwaiter().GetResult());
            Check.Equal(TimeSpan.FromSeconds(7), refusal.RetryAfter);
        }

        public static void FollowsRedirectsToTheSameServer()
        {
            foreach (var (from, to, known, follows) in new[]
            {
                ("http://game.example/dig", "https://game.example/dig", false, true),
                ("http://game.example:8080", "https://game.example:8443", false, true),
                ("https://game.example/dig", "https://game.example/v2", true, true),
                ("http://game.example/dig", "https://game.example/fish", false, false),
                ("https://game.example/dig", "https://game.example:8443/dig", false, false),
                ("https://game.example/dig", "http://game.example/dig", true, false),
                ("http://game.example/dig", "https://other.example/dig", true, false),
            }) Check.Equal(follows, Account.IsSameServer(new Uri(from), new Uri(to), known), to);
        }

        public static void ReadsAReply()
        {
            var info = AccountInfo.Read(("{'account':{'id':4,'guest':true,'providers':['steam'],'characters':[{'player':9007199254740993,'realm':'eu'}]," +
                "'devices':[{'id':'D','used':'2001-09-09T01:46:40.123456789Z'}],'ban':{'reason':'spam'}}}").Replace('\'', '"'));
            Check.Equal((4L, "", true, "steam"), (info.Id, info.Name, info.Guest, info.Providers[0]));
            Check.Equal((9007199254740993, "eu"), (info.Characters[0].Player, info.Characters[0].Realm));
            Check.Equal(1_000_000_000_123, info.Devices[0].Used.ToUnixTimeMilliseconds());
            Check.Equal(("spam", null), info.Ban);
            Check.Equal(null, AccountInfo.Read("{}"));
        }

        /// <summary>Plays against the server of chaos/systemtest, and prints what it sees.</summary>
        internal static int Play(string url)
        {
            const string password = "пароль \"密码\" \\ \U0001F511";
            var stored = "";
            var guest = new Account(url) { OnToken = token => stored = token };
            Earn(guest);
            guest.Do("register", ("name", "Zoë C#"), ("password", password)).Wait();
            Earn(new Account(url) { Token = stored });
            var other = new Account(url);
            Console.WriteLine(Check.Throws<AccountException>(() => other.Do("signin", ("name", "zoë c#"), ("password", "not this")).GetAwaiter().GetResult()).Code);
            other.Do("signin", ("name", "zoë c#"), ("password", password)).Wait();
            Earn(other);
            guest.Do("signout").Wait();
            Console.WriteLine(stored == "" ? "signed out" : "still signed in");

            guest.Do("signin", ("provider", "steam"), ("ticket", "7")).Wait();
            Console.WriteLine(Check.Throws<AccountException>(() => guest.Do("name", ("name", "Bob")).GetAwaiter().GetResult()).Code);
            Console.WriteLine(AccountInfo.Read(guest.Do("name", ("name", "Bob"), ("proofProvider", "steam"), ("proofTicket", "7")).Result).Name);
            Console.WriteLine("devices " + AccountInfo.Read(guest.Do("signin", ("provider", "steam"), ("ticket", "7")).Result).Devices.Count);
            Console.WriteLine("retry " + Check.Throws<AccountException>(() => guest.Do("signin", ("provider", "steam"), ("ticket", "down")).GetAwaiter().GetResult()).RetryAfter.TotalSeconds);
            return 0;
        }

        private static void Earn(Account account)
        {
            var client = new Client(new ClientOptions { Login = account.Login, CallTimeout = TimeSpan.FromSeconds(60) });
            var call = client.Call(1, Array.Empty<byte>());
            for (; !call.IsCompleted; Thread.Sleep(1)) client.Update();
            Console.WriteLine("gold " + call.Result[1]);
            client.Close();
        }
    }
}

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

        /// <summary>Plays against the server of account/systemtest, and prints what it sees.</summary>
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

// SPDX-License-Identifier: MIT

#nullable enable
using System;
using System.Net.Http;
using System.Text;
using System.Threading;
using System.Threading.Tasks;

namespace Troupe
{
    /// <summary>The server's refusal of an action. The message is for the player.</summary>
    public sealed class AccountException : Exception
    {
        /// <summary>The cause, such as "wrong", "taken" or "throttled". It is empty in a proxy's response.</summary>
        public string Code { get; }

        /// <summary>The HTTP status.</summary>
        public int Status { get; }

        public AccountException(string text, string code, int status) : base(text)
        {
            Code = code;
            Status = status;
        }
    }

    /// <summary>A device of a player on a server with package account. Its requests run one at a time.</summary>
    public sealed class Account
    {
        private static readonly Lazy<HttpClient> Http = new Lazy<HttpClient>(() => new HttpClient { Timeout = TimeSpan.FromSeconds(30) });
        private readonly SemaphoreSlim turn = new SemaphoreSlim(1);
        private readonly string url;

        /// <summary>Keeps the device logged in. Set it to the stored token before the first request.</summary>
        public string Token = "";

        /// <summary>Called with each new token, and with "" after a sign-out. Store it.</summary>
        public Action<string>? OnToken;

        /// <summary>The realm of the character to play. The default is the first character.</summary>
        public string Realm = "";

        /// <summary>The character to play, or 0.</summary>
        public long Player;

        /// <summary>Posts JSON to a URL, and returns the status and the body. The default uses HttpClient, which WebGL lacks.</summary>
        public Func<string, string, Task<(int Status, string Text)>> Post = async (address, json) =>
        {
            using var content = new StringContent(json, Encoding.UTF8, "application/json");
            using var response = await Http.Value.PostAsync(address, content).ConfigureAwait(false);
            return ((int)response.StatusCode, await response.Content.ReadAsStringAsync().ConfigureAwait(false));
        };

        /// <param name="url">The server, such as "https://game.example".</param>
        public Account(string url) { this.url = url.TrimEnd('/') + "/"; }

        /// <summary>For ClientOptions.Login. Without a token, it first creates a guest account.</summary>
        public async Task<Ticket> Login()
        {
            await turn.WaitAsync();
            try
            {
                if (string.IsNullOrEmpty(Token)) await Act("guest", "");
                var (status, text) = await Post(url + "login", Body(",\"realm\":" + Json.Quote(Realm) + FormattableString.Invariant($",\"player\":{Player}")));
                return Ticket.Read(status, text);
            }
            catch (AccountException e) when (e.Status >= 400 && e.Status < 500 && e.Status != 429) { throw new RefusedException(e.Message); }
            finally { turn.Release(); }
        }

        /// <summary>
        /// Performs an action, such as Do("signin", ("name", name), ("password", password)), and keeps a new token.
        /// It returns the JSON of the response. A refusal is an AccountException.
        /// </summary>
        public async Task<string> Do(string action, params (string Name, string Value)[] fields)
        {
            var members = new StringBuilder();
            foreach (var (name, value) in fields) members.Append(',').Append(Json.Quote(name)).Append(':').Append(Json.Quote(value));
            await turn.WaitAsync();
            try { return await Act(action, members.ToString()); }
            finally { turn.Release(); }
        }

        private string Body(string members) => "{\"token\":" + Json.Quote(Token ?? "") + members + "}";

        private async Task<string> Act(string action, string members)
        {
            var (status, text) = await Post(url + "account/" + action, Body(members));
            if (status != 200 || !text.StartsWith("{", StringComparison.Ordinal))
            {
                var why = Json.Text(text, "error");
                throw new AccountException(why != "" ? why : "status " + status, Json.Text(text, "code"), status);
            }
            var token = Json.Text(text, "token");
            if (token != "" || text.StartsWith("{\"token\":\"\"", StringComparison.Ordinal))
            {
                Token = token;
                OnToken?.Invoke(token);
            }
            return text;
        }
    }
}

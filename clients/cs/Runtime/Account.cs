// SPDX-License-Identifier: MIT

#nullable enable
using System;
using System.Globalization;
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

        /// <summary>The time to wait before the next attempt, or zero if the server has named none.</summary>
        public TimeSpan RetryAfter { get; internal set; }

        public AccountException(string text, string code, int status) : base(text)
        {
            Code = code;
            Status = status;
        }
    }

    /// <summary>A device of a player on a server with package account. Its requests run one at a time, and need no thread pool.</summary>
    public sealed class Account
    {
        private const string Probe = "account/known";
        private static readonly Lazy<HttpClient> Http = NewHttp(follow: false), ProbeHttp = NewHttp(follow: true);
        private readonly Func<string, string, Task<(int, string)>> defaultPost;
        private readonly string url;
        private Task last = Task.CompletedTask;

        /// <summary>Keeps the device logged in. Set it to this server's stored token before the first request, and keep it after a refusal.</summary>
        public string Token = "";

        /// <summary>Called with each new token, and with "" after a sign-out. Write it to disk at once: it is a guest's only credential.</summary>
        public Action<string>? OnToken;

        /// <summary>The realm of the character to play. The default is the first character.</summary>
        public string Realm = "";

        /// <summary>The character to play, or 0.</summary>
        public long Player;

        /// <summary>Posts JSON to a URL, and returns the status and the body. The default uses HttpClient, which WebGL lacks.</summary>
        public Func<string, string, Task<(int Status, string Text)>> Post;

        /// <param name="url">The server, such as "https://game.example".</param>
        public Account(string url)
        {
            this.url = url.TrimEnd('/') + "/";
            Post = defaultPost = async (address, json) =>
            {
                var (status, text, _) = await PostByHttpClient(address, json).ConfigureAwait(false);
                return (status, text);
            };
        }

        /// <summary>For ClientOptions.Login. Without a token, it first creates a guest account.</summary>
        public Task<Ticket> Login() => InOrder(async () =>
        {
            try
            {
                if (string.IsNullOrEmpty(Token)) await Act("guest", "");
            }
            catch (AccountException e) when (Ticket.IsRefusal(e.Status)) { throw new RefusedException(e.Message); }
            var (status, text, retrySeconds) = await Send("login", ",\"realm\":" + Json.Quote(Realm) + FormattableString.Invariant($",\"player\":{Player}"));
            return Ticket.Read(status, text, retrySeconds.ToString(CultureInfo.InvariantCulture));
        });

        /// <summary>
        /// Performs an action, such as Do("signin", ("name", name), ("password", password)), and keeps a new token.
        /// It returns the JSON of the response, for AccountInfo.Read. A refusal is an AccountException.
        /// "guest", "signin" and "reset" switch the account, so ask a guest first.
        /// </summary>
        public Task<string> Do(string action, params (string Name, string Value)[] fields)
        {
            var members = new StringBuilder();
            foreach (var (name, value) in fields) members.Append(',').Append(Json.Quote(name)).Append(':').Append(Json.Quote(value ?? ""));
            return InOrder(() => Act(action, members.ToString()));
        }

        // Mono wakes a waiter of SemaphoreSlim on the thread pool, which WebGL lacks. A chain of tasks continues in the caller's context.
        private async Task<T> InOrder<T>(Func<Task<T>> run)
        {
            var done = new TaskCompletionSource<bool>();
            var previous = Interlocked.Exchange(ref last, done.Task);
            await previous;
            try { return await run(); }
            finally { done.SetResult(true); }
        }

        private async Task<string> Act(string action, string members)
        {
            var (status, text, retrySeconds) = await Send("account/" + action, members);
            if (action == "export" && status == 200 && text.StartsWith("{", StringComparison.Ordinal)) return text; // of any size and depth
            var reply = Json.Parse(text);
            if (status != 200 || !reply.IsObject)
            {
                throw new AccountException(reply["error"].AsString ?? "status " + status, reply["code"].AsString ?? "", status)
                {
                    RetryAfter = TimeSpan.FromSeconds(Math.Min(int.MaxValue, Math.Max(retrySeconds, reply["retryAfter"].AsLong))),
                };
            }
            var token = reply["token"].AsString;
            if (token != null && MayIssue(action, token))
            {
                Token = token;
                OnToken?.Invoke(token);
            }
            return text;
        }

        /// <summary>Whether the response to an action can replace the device's token with token.</summary>
        private static bool MayIssue(string action, string token) =>
            token == "" ? action == "signout" : action is "guest" or "register" or "signin" or "password" or "reset";

        private async Task<(int Status, string Text, long RetrySeconds)> Send(string path, string members)
        {
            var json = "{\"token\":" + Json.Quote(Token ?? "") + members + "}";
            if (Post == defaultPost) return await PostByHttpClient(url + path, json); // Post cannot return a header
            var (status, text) = await Post(url + path, json);
            return (status, text ?? "", 0);
        }

        private static Lazy<HttpClient> NewHttp(bool follow) =>
            new Lazy<HttpClient>(() => new HttpClient(new HttpClientHandler { AllowAutoRedirect = follow }) { Timeout = TimeSpan.FromSeconds(30) });

        private async Task<(int Status, string Text, long RetrySeconds)> PostByHttpClient(string address, string json)
        {
            var response = await PostOnce(address, json).ConfigureAwait(false);
            if (response.Status / 100 == 3 && address.StartsWith(url, StringComparison.Ordinal))
            {
                var moved = await Relocate(address.Substring(url.Length)).ConfigureAwait(false);
                if (moved != null) response = await PostOnce(moved, json).ConfigureAwait(false);
            }
            if (response.Status / 100 == 3) throw new AccountException("the server redirects the request; give Account the server's final address", "", response.Status);
            return response;
        }

        /// <summary>Follows the redirects with a request that has no secret. Returns the new address of path, or null if that may be another server.</summary>
        private async Task<string?> Relocate(string path)
        {
            var id = long.TryParse(Token?.Split('.')[0], out var number) ? number : 0;
            using var content = new StringContent(FormattableString.Invariant($"{{\"player\":{id}}}"), Encoding.UTF8, "application/json");
            using var response = await ProbeHttp.Value.PostAsync(url + Probe, content).ConfigureAwait(false);
            var known = Json.Parse(await response.Content.ReadAsStringAsync().ConfigureAwait(false))["known"].AsBool;
            var to = response.RequestMessage!.RequestUri!;
            var follows = to.AbsolutePath.Contains(Probe) && IsSameServer(new Uri(url + Probe), to, known || string.IsNullOrEmpty(Token));
            return follows ? to.AbsoluteUri.Replace(Probe, path) : null;
        }

        /// <summary>See "Redirects" in docs/reference/accounts.md.</summary>
        internal static bool IsSameServer(Uri from, Uri to, bool known)
        {
            var upgraded = from.Scheme == "http" && to.Scheme == "https";
            if (to.IdnHost != from.IdnHost || (to.Scheme != from.Scheme && !upgraded)) return false;
            return (upgraded && to.AbsolutePath == from.AbsolutePath) || known;
        }

        private static async Task<(int Status, string Text, long RetrySeconds)> PostOnce(string address, string json)
        {
            using var content = new StringContent(json, Encoding.UTF8, "application/json");
            using var response = await Http.Value.PostAsync(address, content).ConfigureAwait(false);
            var status = (int)response.StatusCode;
            var header = response.Headers.RetryAfter;
            var delay = header?.Delta ?? header?.Date - DateTimeOffset.UtcNow ?? TimeSpan.Zero;
            return (status, await response.Content.ReadAsStringAsync().ConfigureAwait(false), Math.Max(0, (long)delay.TotalSeconds));
        }
    }
}

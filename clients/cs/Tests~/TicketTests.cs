// SPDX-License-Identifier: MIT

using System;

namespace Troupe.Tests
{
    internal static class TicketTests
    {
        private const string Both = "{\"token\": \"t1.a\", \"expires\": 17, \"gate\": {\"name\": \"g\", \"tcp\": \"g:7070\", \"ws\": \"wss:\\/\\/g/\\u0070lay\"}}";

        public static void ReadsTheAnswerOfTheEndpoint()
        {
            var ticket = Ticket.Read(200, Both);
            Check.Equal("g:7070 t1.a", ticket.Url + " " + ticket.Token);
            Check.Equal("wss://g/play", Ticket.Read(200, "\uFEFF" + Both + "\r\n", null, true).Url);
            Check.Equal("ws://g", Ticket.Read(200, "{\"gate\":{\"ws\":\"ws://g\"},\"token\":\"t\"}").Url);
        }

        public static void TellsARefusalFromTrouble()
        {
            Check.Equal("wrong password", Check.Throws<RefusedException>(() => Ticket.Read(403, "wrong password\n")).Message);
            Check.Equal("status 404", Check.Throws<RefusedException>(() => Ticket.Read(404, "<html>")).Message);
            Check.Equal("no answer", Check.Throws<LaterException>(() => Ticket.Read(0, null)).Message);
            foreach (var status in new[] { 301, 408, 425, 429, 500, 503 }) Check.Throws<LaterException>(() => Ticket.Read(status, ""));
            Check.Equal(TimeSpan.FromSeconds(7), Check.Throws<LaterException>(() => Ticket.Read(503, "", "7")).Pause);
            Check.Equal(TimeSpan.Zero, Check.Throws<LaterException>(() => Ticket.Read(503, "", "Wed, 21 Oct 2026 07:28:00 GMT")).Pause);
        }

        public static void LeavesAnEndpointAloneThatSaysSomethingElse()
        {
            foreach (var text in new[] { "", "hello", "{", "[]", "{}", "{\"token\": 7}", "{\"token\":\"t\"}", "{\"gate\":{\"tcp\":\"g\"}}", Both.TrimEnd('}'), Both + "}", new string('[', 100000) })
            {
                var gate = new FakeGate(options => options.Login = () => System.Threading.Tasks.Task.FromResult(Ticket.Read(200, text)));
                gate.Pass(14000);
                Check.Equal(0, gate.Connections.Count, text.Substring(0, Math.Min(50, text.Length)));
                Check.Equal(1, gate.Seen.Count);
            }
        }

        public static void UnderstandsAddresses()
        {
            foreach (var url in new[] { "127.0.0.1:1", "tcp://[::1]:1", "TLS://127.0.0.1:1", "ws://127.0.0.1:1/a", "WSS://127.0.0.1:1" }) Transport.Open(url).Close();
            foreach (var url in new[] { "", "host", "http://host:1", "host:0", "host:99999", "ws://" })
            {
                try
                {
                    Transport.Open(url);
                }
                catch (Exception e) when (e is ArgumentException || e is UriFormatException) { continue; }
                throw new Exception("took " + url);
            }
        }
    }
}

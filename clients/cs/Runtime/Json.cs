// SPDX-License-Identifier: MIT

#nullable enable
using System.Globalization;
using System.Text;

namespace Troupe
{
    /// <summary>Finds texts in JSON. The platform has no reader that Unity and .NET share.</summary>
    internal static class Json
    {
        private const int MaxDepth = 64;

        /// <summary>Returns the text at the path of names, or "" if there is none or json is none.</summary>
        internal static string Text(string json, params string[] path)
        {
            var at = 0;
            var found = "";
            return Value(json, ref at, path, 0, 0, ref found) && Blank(json, ref at) == '\0' ? found : "";
        }

        /// <summary>Returns text as a JSON string.</summary>
        internal static string Quote(string text)
        {
            var quoted = new StringBuilder("\"");
            foreach (var c in text)
            {
                if (c < ' ' || c == '"' || c == '\\') quoted.Append("\\u").Append(((int)c).ToString("x4", CultureInfo.InvariantCulture));
                else quoted.Append(c);
            }
            return quoted.Append('"').ToString();
        }

        /// <summary>Passes blanks and returns the character behind them, '\0' at the end.</summary>
        private static char Blank(string s, ref int at)
        {
            while (at < s.Length && (s[at] == ' ' || s[at] == '\t' || s[at] == '\r' || s[at] == '\n')) at++;
            return at < s.Length ? s[at] : '\0';
        }

        /// <summary>Passes a value and reports whether it is one. want: how many names of the path lead here; -1: it is beside the path.</summary>
        private static bool Value(string s, ref int at, string[] path, int want, int depth, ref string found)
        {
            var first = Blank(s, ref at);
            if (first == '"')
            {
                var text = String(s, ref at);
                if (text != null && want == path.Length) found = text;
                return text != null;
            }
            if (first == '{' || first == '[') return depth < MaxDepth && Members(s, ref at, path, want, depth + 1, ref found);
            var start = at;
            while (at < s.Length && (char.IsLetterOrDigit(s[at]) || s[at] == '-' || s[at] == '+' || s[at] == '.')) at++;
            return at > start;
        }

        private static bool Members(string s, ref int at, string[] path, int want, int depth, ref string found)
        {
            var isObject = s[at++] == '{';
            var close = isObject ? '}' : ']';
            if (Blank(s, ref at) == close)
            {
                at++;
                return true;
            }
            while (true)
            {
                var inner = -1;
                if (isObject)
                {
                    if (Blank(s, ref at) != '"') return false;
                    var name = String(s, ref at);
                    if (name == null || Blank(s, ref at) != ':') return false;
                    at++;
                    if (want >= 0 && want < path.Length && path[want] == name) inner = want + 1;
                }
                if (!Value(s, ref at, path, inner, depth, ref found)) return false;
                var next = Blank(s, ref at);
                at++;
                if (next == close) return true;
                if (next != ',') return false;
            }
        }

        private static string? String(string s, ref int at)
        {
            var text = new StringBuilder();
            for (at++; at < s.Length; at++)
            {
                if (s[at] == '"')
                {
                    at++;
                    return text.ToString();
                }
                if (s[at] != '\\')
                {
                    text.Append(s[at]);
                    continue;
                }
                if (++at == s.Length) return null;
                var plain = "\"\\/bfnrt".IndexOf(s[at]);
                if (plain >= 0) text.Append("\"\\/\b\f\n\r\t"[plain]);
                else if (s[at] == 'u' && at + 4 < s.Length && ushort.TryParse(s.Substring(at + 1, 4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var code))
                {
                    text.Append((char)code);
                    at += 4;
                }
                else return null;
            }
            return null;
        }
    }
}

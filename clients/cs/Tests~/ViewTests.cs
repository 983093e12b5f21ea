// SPDX-License-Identifier: MIT

using System;
using System.Collections.Generic;
using System.Linq;
using TalkClient;

namespace Troupe.Tests
{
    /// <summary>How a view tells of changes. That it reads them as the others do is a test of gate/conversations.</summary>
    internal static class ViewTests
    {
        private const int Event = 127, Changed = 0, Everything = 1, Gone = 2, Part = 3;

        /// <summary>A push for Sample: what, source, number and, with everything, that of the viewer; then fields.</summary>
        private static byte[] Push(int what, int source, int seq, int viewer, params byte[] fields)
        {
            var push = new List<byte> { (byte)(3 << 2 | what), (byte)source, (byte)seq };
            if (what == Everything) push.AddRange(new byte[] { 1, 1, (byte)viewer });
            push.AddRange(fields);
            return push.ToArray();
        }

        private static byte[] Text(string s) => new byte[] { 9 << 3 | 2, (byte)s.Length }.Concat(s.Select(c => (byte)c)).ToArray();

        // Field 14, the bag: the entry of key 1 becomes value.
        private static byte[] Bag(int value) => new byte[] { 14 << 3 | 3, 1 << 3, 2, 3 << 3, (byte)(2 * value), 14 << 3 | 4 };

        public static void SlotsTellMirrorsOfOneTypeApart()
        {
            SampleView own = new SampleView(), friend = new SampleView { Slot = 1 };
            var views = new Views(own, friend);
            views.Take(Event, Push(Everything, 1, 1, 5, Text("a")));
            views.Take(Event, new byte[] { 0x8d, 0x80, 0x80, 0x02 }.Concat(Push(Everything, 2, 1, 6, Text("b")).Skip(1)).ToArray());
            Check.Equal("a b", own.State.Text + " " + friend.State.Text);
        }

        public static void ElementsBeyondAnArrayAreSkipped()
        {
            var view = new SampleView();
            // Indexes 1, 2 and 5 of field 17, the grid.
            new Views(view).Take(Event, Push(Everything, 1, 1, 5, 0x8b, 1, 2 << 3, 1, 3 << 3, 2, 3 << 3, 4, 2 << 3, 5, 3 << 3, 6, 0x8c, 1));
            Check.Equal("0 1", string.Join(" ", view.State.Grid));
        }

        public static void ListenersHearOfRealDifferencesOnly()
        {
            var view = new SampleView();
            var views = new Views(view);
            var heard = new List<string>();
            var stop = view.On(s => s.Text, (now, before) => heard.Add(before + ">" + now));
            view.On(s => s.Bag.Get(1, -1), (now, _) => heard.Add("one " + now));
            view.On(s => s.Bag, (bag, _) => heard.Add("bag " + bag.Count));
            Check.Equal(">, one -1, bag 0", string.Join(", ", heard), "at once");
            void Hears(string want, byte[] push)
            {
                heard.Clear();
                Check.True(views.Take(Event, push), "it is for views");
                Check.Equal(want, string.Join(", ", heard));
            }
            Hears(">a, one 5, bag 1", Push(Everything, 1, 1, 5, Text("a").Concat(Bag(5)).ToArray()));
            Hears("one 6, bag 1", Push(Changed, 1, 2, 0, Bag(6)));
            Hears("", Push(Changed, 1, 3, 0, Bag(6)));
            Hears("", Push(Changed, 1, 3, 0, Bag(7))); // late
            Hears("", Push(Changed, 2, 9, 0, Bag(7))); // of another source
            Hears("", Push(Everything, 2, 1, 4, Bag(7))); // for an older viewer
            Hears("one -1, bag 0", Push(Everything, 2, 1, 6, Text("a")));
            Hears("a>b", Push(Changed, 2, 2, 0, Text("b")));
            stop.Dispose();
            Hears("", Push(Gone, 2, 3, 0));
            Check.Equal("", view.State.Text);
            Check.True(!view.IsShown, "nothing is shown");
            Check.True(!views.Take(1, new byte[0]), "others' pushes are not taken");
        }

        public static void WhatDoesNotFitChangesNothing()
        {
            var view = new SampleView();
            var views = new Views(view);
            views.Take(Event, Push(Everything, 1, 1, 5, Text("a")));
            Check.Throws<MalformedException>(() => views.Take(Event, Push(Changed, 1, 2, 0, Text("b").Concat(new byte[] { 9 << 3 | 2, 9 }).ToArray())));
            Check.Equal("a", view.State.Text);
            views.Take(Event, Push(Changed, 1, 3, 0, Text("c")));
            Check.Equal("a", view.State.Text, "until everything is shown again");
            views.Take(Event, Push(Everything, 1, 4, 6, Text("d")));
            Check.Equal("d", view.State.Text);
            var why = "";
            Check.True(new Views(w => why = w, view).Take(Event, new byte[] { 3 << 2 }), "it was for views");
            Check.True(why != "", "the session is told to reload");
        }

        public static void LargePushesComeInParts()
        {
            var view = new SampleView();
            var views = new Views(view);
            var whole = Push(Everything, 1, 1, 5, Text("a text in parts"));
            for (var at = 0; at < whole.Length; at += 5)
            {
                Check.Equal("", view.State.Text);
                views.Take(Event, Push(Part, 1, 1, 0, new[] { (byte)whole.Length, (byte)at }.Concat(whole.Skip(at).Take(5)).ToArray()));
            }
            Check.Equal("a text in parts", view.State.Text);
        }

        public static void OneMistakeKeepsNoOtherListenerFromHearing()
        {
            var view = new SampleView();
            var heard = 0;
            view.Subscribe(() => throw new InvalidOperationException("first"));
            view.Subscribe(() => heard++);
            Check.Equal("first", Check.Throws<InvalidOperationException>(() => new Views(view).Take(Event, Push(Everything, 1, 1, 5, Text("a")))).Message);
            Check.Equal(1, heard);
        }

        public static void NumbersMakeNoGarbage()
        {
            var view = new SampleView();
            var views = new Views(view);
            long sum = 0;
            view.On(s => s.U8, (now, _) => sum += now);
            view.On(s => s.Bag.Get(1), (now, _) => sum += now);
            view.On(s => s.Place, (now, _) => sum += now.X);
            views.Take(Event, Push(Everything, 1, 1, 5));
            var push = Push(Changed, 1, 0, 0, new byte[] { 2 << 3, 0, 13 << 3 | 3, 1 << 3, 0, 13 << 3 | 4 }.Concat(Bag(0)).ToArray());
            long Measure(int from, int to)
            {
                var before = GC.GetAllocatedBytesForCurrentThread();
                for (var i = from; i < to; i++)
                {
                    push[2] = push[4] = push[7] = (byte)i;
                    push[13] = (byte)(i & 0x7e);
                    views.Take(Event, push);
                }
                return GC.GetAllocatedBytesForCurrentThread() - before;
            }
            Measure(2, 60);
            Check.Equal(0L, Measure(60, 120));
            Check.True(sum > 0, "listeners heard");
        }
    }
}

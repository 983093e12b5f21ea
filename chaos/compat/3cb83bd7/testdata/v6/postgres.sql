--
-- PostgreSQL database dump
--


-- Dumped from database version 15.20 (Debian 15.20-0+deb12u1)
-- Dumped by pg_dump version 15.20 (Debian 15.20-0+deb12u1)

SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;

SET default_tablespace = '';

SET default_table_access_method = heap;

--
-- Name: compat_gate_keys; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_gate_keys (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: TABLE compat_gate_keys; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_gate_keys IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_inbox; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_inbox (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_outbox_due bigint DEFAULT 0 NOT NULL
);


--
-- Name: TABLE compat_inbox; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_inbox IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_mq; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_mq (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: TABLE compat_mq; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_mq IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_player; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_player (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_points bigint DEFAULT 0 NOT NULL,
    ix_ranked bigint DEFAULT 0 NOT NULL
);


--
-- Name: TABLE compat_player; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_player IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_room; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_room (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_due bigint DEFAULT 0 NOT NULL
);


--
-- Name: TABLE compat_room; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_room IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_troupe_clock; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_clock (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: TABLE compat_troupe_clock; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_clock IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_troupe_cluster; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_cluster (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: TABLE compat_troupe_cluster; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_cluster IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_troupe_leaderboard; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_leaderboard (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: TABLE compat_troupe_leaderboard; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_leaderboard IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_troupe_leaderboard_page; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_leaderboard_page (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_group text DEFAULT ''::text NOT NULL COLLATE pg_catalog."C"
);


--
-- Name: TABLE compat_troupe_leaderboard_page; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_leaderboard_page IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_troupe_leaderboard_receipts; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_leaderboard_receipts (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_group text DEFAULT ''::text NOT NULL COLLATE pg_catalog."C"
);


--
-- Name: TABLE compat_troupe_leaderboard_receipts; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_leaderboard_receipts IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_troupe_leaderboard_seasons; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_leaderboard_seasons (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: TABLE compat_troupe_leaderboard_seasons; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_leaderboard_seasons IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_troupe_match; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_match (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_decided bigint DEFAULT 0 NOT NULL
);


--
-- Name: TABLE compat_troupe_match; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_match IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Data for Name: compat_gate_keys; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_gate_keys VALUES ('gate_keys/0', 1, 51, 4294967296, 1, '{"Secret":"h2ceYsx+gk5cyahQ1WPDa/gHmY+2tU7uVNIdlwkgygs="}');


--
-- Data for Name: compat_inbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_inbox VALUES ('inbox/5', 1, 23, 4294967297, 1, '{"Mail":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798696336683344,"Seq":3},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_inbox VALUES ('inbox/2', 1, 139, 4294967296, 1, '{"Mail":["processed"],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798696336683344,"Seq":2},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_inbox VALUES ('inbox/1', 1, 138, 4294967299, 1, '{"Mail":null,"Outbox":{"Due":0,"Sent":4,"SentAt":1798696380245600,"Last":{"Era":1798696336683344,"Seq":11},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);


--
-- Data for Name: compat_mq; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_mq VALUES ('mq/0', 1, 56, 4294967298, 1, '{"Era":1798696336683344,"Floor":11,"Read":11,"ReadAt":1798696380247660364,"Late":[{"To":{"Kind":"inbox","Node":"","ID":2,"Name":""},"Next":10}],"Layout":{"Cluster":1,"Servers":["n1"],"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq/0/paused', 1, 56, 4294967298, 1, '{"Era":1798696336683344,"Floor":0,"Read":11,"ReadAt":1798696380245600000,"Late":null,"Layout":{"Cluster":0,"Servers":null,"From":""}}');


--
-- Data for Name: compat_player; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_player VALUES ('player/@918a149a3d79e8cd2f433f87', 1, 124, 4294967300, 1, '{"Name":"Cid <3","Points":1,"Games":1,"Waiting":false,"Room":"LXTUSVAJVBS53KWRVTNJX75HQZ","Seat":2,"Paid":["NR4EXYL5QF36RW5BZ3DPHWG2AX"],"Search":{"Queue":"casual","Since":"2026-12-31T05:52:57.731805183+00:00","Match":"LXTUSVAJVBS53KWRVTNJX75HQZ","Seat":2,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Ranked":true}', 1, 1);
INSERT INTO public.compat_player VALUES ('player/@f10cc0d10fa3b023ec03f9c5', 1, 134, 4294967299, 1, '{"Name":"Gus","Points":0,"Games":0,"Waiting":true,"Room":"","Seat":0,"Paid":null,"Search":{"Queue":"casual","Since":"2026-12-31T05:52:59.767538172+00:00","Match":"","Seat":0,"Expired":false,"TicketID":"DZ6OCMCE3FLCVW7MP575HT5QU4","Ticket":"{\"Name\":\"Gus\"}","Party":null,"Expires":"2026-12-31T05:54:29.767540366+00:00","Offer":"OWMMAF5IPJZ5U6CJMPDO2CQ2GW","Canceled":true},"Ranked":false}', 0, 0);
INSERT INTO public.compat_player VALUES ('player/@00b11af64c28520356394ad7', 1, 132, 4294967299, 1, '{"Name":"Eve","Points":0,"Games":0,"Waiting":true,"Room":"","Seat":0,"Paid":null,"Search":{"Queue":"casual","Since":"2026-12-31T05:52:59.758968683+00:00","Match":"","Seat":0,"Expired":false,"TicketID":"AR4Q2UNQ3AEO5YDZWD36CP7WC7","Ticket":"{\"Name\":\"Eve\"}","Party":null,"Expires":"2026-12-31T05:54:29.758971668+00:00","Offer":"OWMMAF5IPJZ5U6CJMPDO2CQ2GW","Canceled":true},"Ranked":false}', 0, 0);
INSERT INTO public.compat_player VALUES ('player/@661e5bfe3734e9e83ae7e340', 1, 135, 4294967299, 1, '{"Name":"Hal","Points":0,"Games":0,"Waiting":true,"Room":"","Seat":0,"Paid":null,"Search":{"Queue":"casual","Since":"2026-12-31T05:52:59.769905461+00:00","Match":"","Seat":0,"Expired":false,"TicketID":"U7NYOYRV6VUELBMDT4O6FK2B6T","Ticket":"{\"Name\":\"Hal\"}","Party":null,"Expires":"2026-12-31T05:54:29.769907595+00:00","Offer":"OWMMAF5IPJZ5U6CJMPDO2CQ2GW","Canceled":true},"Ranked":false}', 0, 0);
INSERT INTO public.compat_player VALUES ('player/@2c78db48552426b28620aba8', 1, 133, 4294967299, 1, '{"Name":"Fay","Points":0,"Games":0,"Waiting":true,"Room":"","Seat":0,"Paid":null,"Search":{"Queue":"casual","Since":"2026-12-31T05:52:59.76402823+00:00","Match":"","Seat":0,"Expired":false,"TicketID":"UPJEGIZESM57UP5OXVZAR4BYDT","Ticket":"{\"Name\":\"Fay\"}","Party":null,"Expires":"2026-12-31T05:54:29.764031296+00:00","Offer":"OWMMAF5IPJZ5U6CJMPDO2CQ2GW","Canceled":true},"Ranked":false}', 0, 0);
INSERT INTO public.compat_player VALUES ('player/@80cf66ff96945fa3ed78282b', 1, 123, 4294967300, 1, '{"Name":"鲍勃","Points":0,"Games":1,"Waiting":false,"Room":"LXTUSVAJVBS53KWRVTNJX75HQZ","Seat":1,"Paid":["NR4EXYL5QF36RW5BZ3DPHWG2AX"],"Search":{"Queue":"casual","Since":"2026-12-31T05:52:57.72558531+00:00","Match":"LXTUSVAJVBS53KWRVTNJX75HQZ","Seat":1,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Ranked":true}', 0, 1);
INSERT INTO public.compat_player VALUES ('player/@2051242f128e7d2d91a7720a', 1, 120, 4294967300, 1, '{"Name":"Ann","Points":2,"Games":1,"Waiting":false,"Room":"LXTUSVAJVBS53KWRVTNJX75HQZ","Seat":0,"Paid":["NR4EXYL5QF36RW5BZ3DPHWG2AX"],"Search":{"Queue":"casual","Since":"2026-12-31T05:52:57.72066282+00:00","Match":"LXTUSVAJVBS53KWRVTNJX75HQZ","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Ranked":true}', 2, 1);
INSERT INTO public.compat_player VALUES ('player/@8a12b159d7a86f466653d301', 1, 125, 4294967300, 1, '{"Name":"Dee","Points":3,"Games":1,"Waiting":false,"Room":"LXTUSVAJVBS53KWRVTNJX75HQZ","Seat":3,"Paid":["NR4EXYL5QF36RW5BZ3DPHWG2AX"],"Search":{"Queue":"casual","Since":"2026-12-31T05:52:57.73611754+00:00","Match":"LXTUSVAJVBS53KWRVTNJX75HQZ","Seat":3,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Ranked":true}', 3, 1);


--
-- Data for Name: compat_room; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_room VALUES ('room/@NR4EXYL5QF36RW5BZ3DPHWG2AX', 1, 121, 4294967296, 1, '{"Board":{"Colours":"AgICAgIBAQEBAQEBAgICAgIBAQEBAQEBAgICAgIBAQEBAQEBAgICAgICAQEDAwEDAgICAgUDAwMDAwMDBQIFBQUDAwMDAwMDBQUFBQUFAwMDAwMDBQUFBQUFAwMDAwMDBQUFBQMDAwMDAwMDBQUFBQMDAwMDAwMDBQUFBQUDAwMDAwMDBQUFBQMDAwMDAwMD","Owners":"AwMDAwMCAgICAgICAwMDAwMCAgICAgICAwMDAwMCAgICAgICAwMDAwMDAgIEBAIEAwMDAwEEBAQEBAQEAQMBAQEEBAQEBAQEAQEBAQEBBAQEBAQEAQEBAQEBBAQEBAQEAQEBAQQEBAQEBAQEAQEBAQQEBAQEBAQEAQEBAQEEBAQEBAQEAQEBAQQEBAQEBAQE"},"Seats":[{"Name":"Ann","Fields":34,"Points":2,"Missed":0},{"Name":"鲍勃","Fields":24,"Points":0,"Missed":0},{"Name":"Cid <3","Fields":26,"Points":1,"Missed":0},{"Name":"Dee","Fields":60,"Points":3,"Missed":0}],"Turn":0,"Moves":53,"Over":true,"Guests":[{"Player":"2051242f128e7d2d91a7720a","Name":"Ann","Paid":true},{"Player":"80cf66ff96945fa3ed78282b","Name":"鲍勃","Paid":true},{"Player":"918a149a3d79e8cd2f433f87","Name":"Cid <3","Paid":true},{"Player":"8a12b159d7a86f466653d301","Name":"Dee","Paid":true}],"Idle":0,"Due":"2026-12-31T06:02:20.015862363+00:00"}', 1798696940015862);
INSERT INTO public.compat_room VALUES ('room/@LXTUSVAJVBS53KWRVTNJX75HQZ', 1, 130, 4294967303, 1, '{"Board":{"Colours":"AQQBAgMBBQMGAAQEAQQFBAYDAgYDAgADAAMABAEGAQYGAAIDAwIBAgYEAwMBAwEFAQQEBQAABgABBgMEBgUGBgUGAAUGBAEBBQUEAgEGAAQFBAECBQUBBgQBAwMABgAFAQIEBAUFBgQAAAMBAgAEAwADAgIDAQYDAwMDAAAEAwAABAIEAwMFAQUABAQCAgIC","Owners":"AwAAAAAAAAAAAAICAwAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAQEBAAAAAAAAAAQAAQEAAAAAAAAEBAQE"},"Seats":[{"Name":"Ann","Fields":5,"Points":0,"Missed":0},{"Name":"鲍勃","Fields":2,"Points":0,"Missed":0},{"Name":"Cid <3","Fields":2,"Points":0,"Missed":0},{"Name":"Dee","Fields":5,"Points":0,"Missed":0}],"Turn":2,"Moves":6,"Over":false,"Guests":[{"Player":"2051242f128e7d2d91a7720a","Name":"Ann","Paid":false},{"Player":"80cf66ff96945fa3ed78282b","Name":"鲍勃","Paid":false},{"Player":"918a149a3d79e8cd2f433f87","Name":"Cid <3","Paid":false},{"Player":"8a12b159d7a86f466653d301","Name":"Dee","Paid":false}],"Idle":0,"Due":"2026-12-31T05:53:21.741433737+00:00"}', 1798696401741433);


--
-- Data for Name: compat_troupe_clock; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_clock VALUES ('reference', 0, 0, 4294967297, 1, '{"time":"2026-12-31T05:52:16.536192072Z","revision":0}');


--
-- Data for Name: compat_troupe_cluster; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_cluster VALUES ('troupe:cluster', 0, 0, 73014444033, 1, '{"name":"room","id":"22bbf3072084fc02","generation":1,"node":"n1","heartbeat":"76799907159b8198","index":140,"at":1798696380692}');
INSERT INTO public.compat_troupe_cluster VALUES ('troupe:probe:0', 0, 0, 68719476737, 1, '{"padding":"................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................"}');


--
-- Data for Name: compat_troupe_leaderboard; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_leaderboard VALUES ('troupe_leaderboard/@points', 1, 64, 4294967297, 1, '{"Season":{"Board":"points","Number":1,"Start":"2026-12-31T05:52:20.954291933Z","End":"0001-01-01T00:00:00Z"},"Reset":"","LowerWins":false,"Sequence":6,"Cursor":0,"Changes":"AAAAAAAAAAAAAAAAAAAAAAAAAAIAHwZwbGF5ZXL/ODBjZjY2ZmY5Njk0NWZhM2VkNzgyODJi6bKN5YuDAAAAAQAAAAAAAAACAAAAAAAAAAMAHwNwbGF5ZXL/MjA1MTI0MmYxMjhlN2QyZDkxYTc3MjBhQW5uAAAAAgAAAAAAAAABAAAAAAAAAAQAHwZwbGF5ZXL/OTE4YTE0OWEzZDc5ZThjZDJmNDMzZjg3Q2lkIDwzAAAAAwAAAAAAAAADAAAAAAAAAAUAHwNwbGF5ZXL/OGExMmIxNTlkN2E4NmY0NjY2NTNkMzAxRGVl","Receipts":"7FgY/8OO9paMUQ0iEo4xpMQGnroqfNl+5sH6uCP7gGA="}');
INSERT INTO public.compat_troupe_leaderboard VALUES ('troupe_leaderboard/@league', 1, 54, 4294967308, 1, '{"Season":{"Board":"league","Number":3,"Start":"2026-12-31T05:52:57.706011476Z","End":"2026-12-31T05:53:15.706011476Z"},"Reset":"@every 18s","LowerWins":false,"Sequence":312,"Cursor":0,"Changes":"AAAAAAAAAAAAAAADAAAAAAAAATcABwhndWlsZP4x5YWs5LyaIDEAAAABAAAAAAAAAAQAAAAAAAABOAAHCGd1aWxk/jLlhazkvJogMg==","Receipts":"zBoifSOjZvbWA0CoGR/dee3DpxstDcSf0XLxur5sFxJsI1MVb9fk/cKlTL9z8PmdgzJtkoko4olC1XuRQ1yAMlKqTntFM/5TieqpthC6YbdK81R2+R85PM/dEZcitTy8hrg52TYGx+njQHMx54kQGKMbh4XQs641cVGqKCZW9V7waH469d9u6Kf8I7q5Y6YiLRyfrQA6/n3Vv4mrc7OzrLKXasMV1lYxuNYytNz6WV68QjJG2Q5wSWF1U7QpJ7YGQIGmw+BBfDBfyegE1sfCfn6iYGMH602fCK5fmqpOfl9pFdjneZIg7i5YUQgy1V4/zKs5FYNKqj1+WHrNF9iFBLj6qbcdHHcOY4L6+Ff9H1JcyzghMydzhVlYRykPPLhM6hoSGHExZi0EqtNC9FLtFY0KPhOuO25EzCX6A+cwg0qLA0g067ZIwOwY4AID8JcbKbKiaWvcFdbGufkV04otNMS6kJg7UHHFOtSDe7M5j1bw19MwRSaZhhxEPVlgI0Ig0FjkqTWOKMw="}');


--
-- Data for Name: compat_troupe_leaderboard_page; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_leaderboard_page VALUES ('league/1/0', 1, 54, 4294967297, 1, '{"Group":"league/1","Number":0,"Written":306,"Records":"AAAAAAAAAAAAAAABAAAAAAAAAAIABwhndWlsZP4x5YWs5LyaIDEAAAABAAAAAAAAAAIAAAAAAAAAAwAHCGd1aWxk/jLlhazkvJogMgAAAAIAAAAAAAAAAwAAAAAAAAAEAAcIZ3VpbGT+M+WFrOS8miAzAAAAAwAAAAAAAAAEAAAAAAAAAAUABwhndWlsZP405YWs5LyaIDQAAAAEAAAAAAAAAAUAAAAAAAAABgAHCGd1aWxk/jXlhazkvJogNQAAAAUAAAAAAAAABgAAAAAAAAAHAAcIZ3VpbGT+NuWFrOS8miA2AAAABgAAAAAAAAAHAAAAAAAAAAgABwhndWlsZP435YWs5LyaIDcAAAAHAAAAAAAAAAEAAAAAAAAACQAHCGd1aWxk/jjlhazkvJogOAAAAAgAAAAAAAAAAgAAAAAAAAAKAAcIZ3VpbGT+OeWFrOS8miA5AAAACQAAAAAAAAADAAAAAAAAAAsACAlndWlsZP4xMOWFrOS8miAxMAAAAAoAAAAAAAAABAAAAAAAAAAMAAgJZ3VpbGT+MTHlhazkvJogMTEAAAALAAAAAAAAAAUAAAAAAAAADQAICWd1aWxk/jEy5YWs5LyaIDEyAAAADAAAAAAAAAAGAAAAAAAAAA4ACAlndWlsZP4xM+WFrOS8miAxMwAAAA0AAAAAAAAABwAAAAAAAAAPAAgJZ3VpbGT+MTTlhazkvJogMTQAAAAOAAAAAAAAAAEAAAAAAAAAEAAICWd1aWxk/jE15YWs5LyaIDE1AAAADwAAAAAAAAACAAAAAAAAABEACAlndWlsZP4xNuWFrOS8miAxNgAAABAAAAAAAAAAAwAAAAAAAAASAAgJZ3VpbGT+MTflhazkvJogMTcAAAARAAAAAAAAAAQAAAAAAAAAEwAICWd1aWxk/jE45YWs5LyaIDE4AAAAEgAAAAAAAAAFAAAAAAAAABQACAlndWlsZP4xOeWFrOS8miAxOQAAABMAAAAAAAAABgAAAAAAAAAVAAgJZ3VpbGT+MjDlhazkvJogMjAAAAAUAAAAAAAAAAcAAAAAAAAAFgAICWd1aWxk/jIx5YWs5LyaIDIxAAAAFQAAAAAAAAABAAAAAAAAABcACAlndWlsZP4yMuWFrOS8miAyMgAAABYAAAAAAAAAAgAAAAAAAAAYAAgJZ3VpbGT+MjPlhazkvJogMjMAAAAXAAAAAAAAAAMAAAAAAAAAGQAICWd1aWxk/jI05YWs5LyaIDI0AAAAGAAAAAAAAAAEAAAAAAAAABoACAlndWlsZP4yNeWFrOS8miAyNQAAABkAAAAAAAAABQAAAAAAAAAbAAgJZ3VpbGT+MjblhazkvJogMjYAAAAaAAAAAAAAAAYAAAAAAAAAHAAICWd1aWxk/jI35YWs5LyaIDI3AAAAGwAAAAAAAAAHAAAAAAAAAB0ACAlndWlsZP4yOOWFrOS8miAyOAAAABwAAAAAAAAAAQAAAAAAAAAeAAgJZ3VpbGT+MjnlhazkvJogMjkAAAAdAAAAAAAAAAIAAAAAAAAAHwAICWd1aWxk/jMw5YWs5LyaIDMwAAAAHgAAAAAAAAADAAAAAAAAACAACAlndWlsZP4zMeWFrOS8miAzMQAAAB8AAAAAAAAABAAAAAAAAAAhAAgJZ3VpbGT+MzLlhazkvJogMzIAAAAgAAAAAAAAAAUAAAAAAAAAIgAICWd1aWxk/jMz5YWs5LyaIDMzAAAAIQAAAAAAAAAGAAAAAAAAACMACAlndWlsZP4zNOWFrOS8miAzNAAAACIAAAAAAAAABwAAAAAAAAAkAAgJZ3VpbGT+MzXlhazkvJogMzUAAAAjAAAAAAAAAAEAAAAAAAAAJQAICWd1aWxk/jM25YWs5LyaIDM2AAAAJAAAAAAAAAACAAAAAAAAACYACAlndWlsZP4zN+WFrOS8miAzNwAAACUAAAAAAAAAAwAAAAAAAAAnAAgJZ3VpbGT+MzjlhazkvJogMzgAAAAmAAAAAAAAAAQAAAAAAAAAKAAICWd1aWxk/jM55YWs5LyaIDM5AAAAJwAAAAAAAAAFAAAAAAAAACkACAlndWlsZP40MOWFrOS8miA0MAAAACgAAAAAAAAABgAAAAAAAAAqAAgJZ3VpbGT+NDHlhazkvJogNDEAAAApAAAAAAAAAAcAAAAAAAAAKwAICWd1aWxk/jQy5YWs5LyaIDQyAAAAKgAAAAAAAAABAAAAAAAAACwACAlndWlsZP40M+WFrOS8miA0MwAAACsAAAAAAAAAAgAAAAAAAAAtAAgJZ3VpbGT+NDTlhazkvJogNDQAAAAsAAAAAAAAAAMAAAAAAAAALgAICWd1aWxk/jQ15YWs5LyaIDQ1AAAALQAAAAAAAAAEAAAAAAAAAC8ACAlndWlsZP40NuWFrOS8miA0NgAAAC4AAAAAAAAABQAAAAAAAAAwAAgJZ3VpbGT+NDflhazkvJogNDcAAAAvAAAAAAAAAAYAAAAAAAAAMQAICWd1aWxk/jQ45YWs5LyaIDQ4AAAAMAAAAAAAAAAHAAAAAAAAADIACAlndWlsZP40OeWFrOS8miA0OQAAADEAAAAAAAAAAQAAAAAAAAAzAAgJZ3VpbGT+NTDlhazkvJogNTAAAAAyAAAAAAAAAAIAAAAAAAAANAAICWd1aWxk/jUx5YWs5LyaIDUxAAAAMwAAAAAAAAADAAAAAAAAADUACAlndWlsZP41MuWFrOS8miA1MgAAADQAAAAAAAAABAAAAAAAAAA2AAgJZ3VpbGT+NTPlhazkvJogNTMAAAA1AAAAAAAAAAUAAAAAAAAANwAICWd1aWxk/jU05YWs5LyaIDU0AAAANgAAAAAAAAAGAAAAAAAAADgACAlndWlsZP41NeWFrOS8miA1NQAAADcAAAAAAAAABwAAAAAAAAA5AAgJZ3VpbGT+NTblhazkvJogNTYAAAA4AAAAAAAAAAEAAAAAAAAAOgAICWd1aWxk/jU35YWs5LyaIDU3AAAAOQAAAAAAAAACAAAAAAAAADsACAlndWlsZP41OOWFrOS8miA1OAAAADoAAAAAAAAAAwAAAAAAAAA8AAgJZ3VpbGT+NTnlhazkvJogNTkAAAA7AAAAAAAAAAQAAAAAAAAAPQAICWd1aWxk/jYw5YWs5LyaIDYwAAAAPAAAAAAAAAAFAAAAAAAAAD4ACAlndWlsZP42MeWFrOS8miA2MQAAAD0AAAAAAAAABgAAAAAAAAA/AAgJZ3VpbGT+NjLlhazkvJogNjIAAAA+AAAAAAAAAAcAAAAAAAAAQAAICWd1aWxk/jYz5YWs5LyaIDYzAAAAPwAAAAAAAAABAAAAAAAAAEEACAlndWlsZP42NOWFrOS8miA2NAAAAEAAAAAAAAAAAgAAAAAAAABCAAgJZ3VpbGT+NjXlhazkvJogNjUAAABBAAAAAAAAAAMAAAAAAAAAQwAICWd1aWxk/jY25YWs5LyaIDY2AAAAQgAAAAAAAAAEAAAAAAAAAEQACAlndWlsZP42N+WFrOS8miA2NwAAAEMAAAAAAAAABQAAAAAAAABFAAgJZ3VpbGT+NjjlhazkvJogNjgAAABEAAAAAAAAAAYAAAAAAAAARgAICWd1aWxk/jY55YWs5LyaIDY5AAAARQAAAAAAAAAHAAAAAAAAAEcACAlndWlsZP43MOWFrOS8miA3MAAAAEYAAAAAAAAAAQAAAAAAAABIAAgJZ3VpbGT+NzHlhazkvJogNzEAAABHAAAAAAAAAAIAAAAAAAAASQAICWd1aWxk/jcy5YWs5LyaIDcyAAAASAAAAAAAAAADAAAAAAAAAEoACAlndWlsZP43M+WFrOS8miA3MwAAAEkAAAAAAAAABAAAAAAAAABLAAgJZ3VpbGT+NzTlhazkvJogNzQAAABKAAAAAAAAAAUAAAAAAAAATAAICWd1aWxk/jc15YWs5LyaIDc1AAAASwAAAAAAAAAGAAAAAAAAAE0ACAlndWlsZP43NuWFrOS8miA3NgAAAEwAAAAAAAAABwAAAAAAAABOAAgJZ3VpbGT+NzflhazkvJogNzcAAABNAAAAAAAAAAEAAAAAAAAATwAICWd1aWxk/jc45YWs5LyaIDc4AAAATgAAAAAAAAACAAAAAAAAAFAACAlndWlsZP43OeWFrOS8miA3OQAAAE8AAAAAAAAAAwAAAAAAAABRAAgJZ3VpbGT+ODDlhazkvJogODAAAABQAAAAAAAAAAQAAAAAAAAAUgAICWd1aWxk/jgx5YWs5LyaIDgxAAAAUQAAAAAAAAAFAAAAAAAAAFMACAlndWlsZP44MuWFrOS8miA4MgAAAFIAAAAAAAAABgAAAAAAAABUAAgJZ3VpbGT+ODPlhazkvJogODMAAABTAAAAAAAAAAcAAAAAAAAAVQAICWd1aWxk/jg05YWs5LyaIDg0AAAAVAAAAAAAAAABAAAAAAAAAFYACAlndWlsZP44NeWFrOS8miA4NQAAAFUAAAAAAAAAAgAAAAAAAABXAAgJZ3VpbGT+ODblhazkvJogODYAAABWAAAAAAAAAAMAAAAAAAAAWAAICWd1aWxk/jg35YWs5LyaIDg3AAAAVwAAAAAAAAAEAAAAAAAAAFkACAlndWlsZP44OOWFrOS8miA4OAAAAFgAAAAAAAAABQAAAAAAAABaAAgJZ3VpbGT+ODnlhazkvJogODkAAABZAAAAAAAAAAYAAAAAAAAAWwAICWd1aWxk/jkw5YWs5LyaIDkwAAAAWgAAAAAAAAAHAAAAAAAAAFwACAlndWlsZP45MeWFrOS8miA5MQAAAFsAAAAAAAAAAQAAAAAAAABdAAgJZ3VpbGT+OTLlhazkvJogOTIAAABcAAAAAAAAAAIAAAAAAAAAXgAICWd1aWxk/jkz5YWs5LyaIDkzAAAAXQAAAAAAAAADAAAAAAAAAF8ACAlndWlsZP45NOWFrOS8miA5NAAAAF4AAAAAAAAABAAAAAAAAABgAAgJZ3VpbGT+OTXlhazkvJogOTUAAABfAAAAAAAAAAUAAAAAAAAAYQAICWd1aWxk/jk25YWs5LyaIDk2AAAAYAAAAAAAAAAGAAAAAAAAAGIACAlndWlsZP45N+WFrOS8miA5NwAAAGEAAAAAAAAABwAAAAAAAABjAAgJZ3VpbGT+OTjlhazkvJogOTgAAABiAAAAAAAAAAEAAAAAAAAAZAAICWd1aWxk/jk55YWs5LyaIDk5AAAAYwAAAAAAAAACAAAAAAAAAGUACQpndWlsZP4xMDDlhazkvJogMTAwAAAAZAAAAAAAAAADAAAAAAAAAGYACQpndWlsZP4xMDHlhazkvJogMTAxAAAAZQAAAAAAAAAEAAAAAAAAAGcACQpndWlsZP4xMDLlhazkvJogMTAyAAAAZgAAAAAAAAAFAAAAAAAAAGgACQpndWlsZP4xMDPlhazkvJogMTAzAAAAZwAAAAAAAAAGAAAAAAAAAGkACQpndWlsZP4xMDTlhazkvJogMTA0AAAAaAAAAAAAAAAHAAAAAAAAAGoACQpndWlsZP4xMDXlhazkvJogMTA1AAAAaQAAAAAAAAABAAAAAAAAAGsACQpndWlsZP4xMDblhazkvJogMTA2AAAAagAAAAAAAAACAAAAAAAAAGwACQpndWlsZP4xMDflhazkvJogMTA3AAAAawAAAAAAAAADAAAAAAAAAG0ACQpndWlsZP4xMDjlhazkvJogMTA4AAAAbAAAAAAAAAAEAAAAAAAAAG4ACQpndWlsZP4xMDnlhazkvJogMTA5AAAAbQAAAAAAAAAFAAAAAAAAAG8ACQpndWlsZP4xMTDlhazkvJogMTEwAAAAbgAAAAAAAAAGAAAAAAAAAHAACQpndWlsZP4xMTHlhazkvJogMTExAAAAbwAAAAAAAAAHAAAAAAAAAHEACQpndWlsZP4xMTLlhazkvJogMTEyAAAAcAAAAAAAAAABAAAAAAAAAHIACQpndWlsZP4xMTPlhazkvJogMTEzAAAAcQAAAAAAAAACAAAAAAAAAHMACQpndWlsZP4xMTTlhazkvJogMTE0AAAAcgAAAAAAAAADAAAAAAAAAHQACQpndWlsZP4xMTXlhazkvJogMTE1AAAAcwAAAAAAAAAEAAAAAAAAAHUACQpndWlsZP4xMTblhazkvJogMTE2AAAAdAAAAAAAAAAFAAAAAAAAAHYACQpndWlsZP4xMTflhazkvJogMTE3AAAAdQAAAAAAAAAGAAAAAAAAAHcACQpndWlsZP4xMTjlhazkvJogMTE4AAAAdgAAAAAAAAAHAAAAAAAAAHgACQpndWlsZP4xMTnlhazkvJogMTE5AAAAdwAAAAAAAAABAAAAAAAAAHkACQpndWlsZP4xMjDlhazkvJogMTIwAAAAeAAAAAAAAAACAAAAAAAAAHoACQpndWlsZP4xMjHlhazkvJogMTIxAAAAeQAAAAAAAAADAAAAAAAAAHsACQpndWlsZP4xMjLlhazkvJogMTIyAAAAegAAAAAAAAAEAAAAAAAAAHwACQpndWlsZP4xMjPlhazkvJogMTIzAAAAewAAAAAAAAAFAAAAAAAAAH0ACQpndWlsZP4xMjTlhazkvJogMTI0AAAAfAAAAAAAAAAGAAAAAAAAAH4ACQpndWlsZP4xMjXlhazkvJogMTI1AAAAfQAAAAAAAAAHAAAAAAAAAH8ACQpndWlsZP4xMjblhazkvJogMTI2AAAAfgAAAAAAAAABAAAAAAAAAIAACQpndWlsZP4xMjflhazkvJogMTI3AAAAfwAAAAAAAAACAAAAAAAAAIEACQpndWlsZP4xMjjlhazkvJogMTI4AAAAgAAAAAAAAAADAAAAAAAAAIMACQpndWlsZP4xMjnlhazkvJogMTI5AAAAgQAAAAAAAAAEAAAAAAAAAIQACQpndWlsZP4xMzDlhazkvJogMTMwAAAAggAAAAAAAAAFAAAAAAAAAIUACQpndWlsZP4xMzHlhazkvJogMTMxAAAAgwAAAAAAAAAGAAAAAAAAAIYACQpndWlsZP4xMzLlhazkvJogMTMyAAAAhAAAAAAAAAAHAAAAAAAAAIcACQpndWlsZP4xMzPlhazkvJogMTMzAAAAhQAAAAAAAAABAAAAAAAAAIgACQpndWlsZP4xMzTlhazkvJogMTM0AAAAhgAAAAAAAAACAAAAAAAAAIkACQpndWlsZP4xMzXlhazkvJogMTM1AAAAhwAAAAAAAAADAAAAAAAAAIoACQpndWlsZP4xMzblhazkvJogMTM2AAAAiAAAAAAAAAAEAAAAAAAAAIsACQpndWlsZP4xMzflhazkvJogMTM3AAAAiQAAAAAAAAAFAAAAAAAAAIwACQpndWlsZP4xMzjlhazkvJogMTM4AAAAigAAAAAAAAAGAAAAAAAAAI0ACQpndWlsZP4xMznlhazkvJogMTM5AAAAiwAAAAAAAAAHAAAAAAAAAI4ACQpndWlsZP4xNDDlhazkvJogMTQwAAAAjAAAAAAAAAABAAAAAAAAAI8ACQpndWlsZP4xNDHlhazkvJogMTQxAAAAjQAAAAAAAAACAAAAAAAAAJAACQpndWlsZP4xNDLlhazkvJogMTQyAAAAjgAAAAAAAAADAAAAAAAAAJEACQpndWlsZP4xNDPlhazkvJogMTQzAAAAjwAAAAAAAAAEAAAAAAAAAJIACQpndWlsZP4xNDTlhazkvJogMTQ0AAAAkAAAAAAAAAAFAAAAAAAAAJMACQpndWlsZP4xNDXlhazkvJogMTQ1AAAAkQAAAAAAAAAGAAAAAAAAAJQACQpndWlsZP4xNDblhazkvJogMTQ2AAAAkgAAAAAAAAAHAAAAAAAAAJUACQpndWlsZP4xNDflhazkvJogMTQ3AAAAkwAAAAAAAAABAAAAAAAAAJYACQpndWlsZP4xNDjlhazkvJogMTQ4AAAAlAAAAAAAAAACAAAAAAAAAJcACQpndWlsZP4xNDnlhazkvJogMTQ5AAAAlQAAAAAAAAADAAAAAAAAAJgACQpndWlsZP4xNTDlhazkvJogMTUwAAAAlgAAAAAAAAAEAAAAAAAAAJkACQpndWlsZP4xNTHlhazkvJogMTUxAAAAlwAAAAAAAAAFAAAAAAAAAJoACQpndWlsZP4xNTLlhazkvJogMTUyAAAAmAAAAAAAAAAGAAAAAAAAAJsACQpndWlsZP4xNTPlhazkvJogMTUzAAAAmQAAAAAAAAAHAAAAAAAAAJwACQpndWlsZP4xNTTlhazkvJogMTU0AAAAmgAAAAAAAAABAAAAAAAAAJ0ACQpndWlsZP4xNTXlhazkvJogMTU1AAAAmwAAAAAAAAACAAAAAAAAAJ4ACQpndWlsZP4xNTblhazkvJogMTU2AAAAnAAAAAAAAAADAAAAAAAAAJ8ACQpndWlsZP4xNTflhazkvJogMTU3AAAAnQAAAAAAAAAEAAAAAAAAAKAACQpndWlsZP4xNTjlhazkvJogMTU4AAAAngAAAAAAAAAFAAAAAAAAAKEACQpndWlsZP4xNTnlhazkvJogMTU5AAAAnwAAAAAAAAAGAAAAAAAAAKIACQpndWlsZP4xNjDlhazkvJogMTYwAAAAoAAAAAAAAAAHAAAAAAAAAKMACQpndWlsZP4xNjHlhazkvJogMTYxAAAAoQAAAAAAAAABAAAAAAAAAKQACQpndWlsZP4xNjLlhazkvJogMTYyAAAAogAAAAAAAAACAAAAAAAAAKUACQpndWlsZP4xNjPlhazkvJogMTYzAAAAowAAAAAAAAADAAAAAAAAAKYACQpndWlsZP4xNjTlhazkvJogMTY0AAAApAAAAAAAAAAEAAAAAAAAAKcACQpndWlsZP4xNjXlhazkvJogMTY1AAAApQAAAAAAAAAFAAAAAAAAAKgACQpndWlsZP4xNjblhazkvJogMTY2AAAApgAAAAAAAAAGAAAAAAAAAKkACQpndWlsZP4xNjflhazkvJogMTY3AAAApwAAAAAAAAAHAAAAAAAAAKoACQpndWlsZP4xNjjlhazkvJogMTY4AAAAqAAAAAAAAAABAAAAAAAAAKsACQpndWlsZP4xNjnlhazkvJogMTY5AAAAqQAAAAAAAAACAAAAAAAAAKwACQpndWlsZP4xNzDlhazkvJogMTcwAAAAqgAAAAAAAAADAAAAAAAAAK0ACQpndWlsZP4xNzHlhazkvJogMTcxAAAAqwAAAAAAAAAEAAAAAAAAAK4ACQpndWlsZP4xNzLlhazkvJogMTcyAAAArAAAAAAAAAAFAAAAAAAAAK8ACQpndWlsZP4xNzPlhazkvJogMTczAAAArQAAAAAAAAAGAAAAAAAAALAACQpndWlsZP4xNzTlhazkvJogMTc0AAAArgAAAAAAAAAHAAAAAAAAALEACQpndWlsZP4xNzXlhazkvJogMTc1AAAArwAAAAAAAAABAAAAAAAAALIACQpndWlsZP4xNzblhazkvJogMTc2AAAAsAAAAAAAAAACAAAAAAAAALMACQpndWlsZP4xNzflhazkvJogMTc3AAAAsQAAAAAAAAADAAAAAAAAALQACQpndWlsZP4xNzjlhazkvJogMTc4AAAAsgAAAAAAAAAEAAAAAAAAALUACQpndWlsZP4xNznlhazkvJogMTc5AAAAswAAAAAAAAAFAAAAAAAAALYACQpndWlsZP4xODDlhazkvJogMTgwAAAAtAAAAAAAAAAGAAAAAAAAALcACQpndWlsZP4xODHlhazkvJogMTgxAAAAtQAAAAAAAAAHAAAAAAAAALgACQpndWlsZP4xODLlhazkvJogMTgyAAAAtgAAAAAAAAABAAAAAAAAALkACQpndWlsZP4xODPlhazkvJogMTgzAAAAtwAAAAAAAAACAAAAAAAAALoACQpndWlsZP4xODTlhazkvJogMTg0AAAAuAAAAAAAAAADAAAAAAAAALsACQpndWlsZP4xODXlhazkvJogMTg1AAAAuQAAAAAAAAAEAAAAAAAAALwACQpndWlsZP4xODblhazkvJogMTg2AAAAugAAAAAAAAAFAAAAAAAAAL0ACQpndWlsZP4xODflhazkvJogMTg3AAAAuwAAAAAAAAAGAAAAAAAAAL4ACQpndWlsZP4xODjlhazkvJogMTg4AAAAvAAAAAAAAAAHAAAAAAAAAL8ACQpndWlsZP4xODnlhazkvJogMTg5AAAAvQAAAAAAAAABAAAAAAAAAMAACQpndWlsZP4xOTDlhazkvJogMTkwAAAAvgAAAAAAAAACAAAAAAAAAMEACQpndWlsZP4xOTHlhazkvJogMTkxAAAAvwAAAAAAAAADAAAAAAAAAMIACQpndWlsZP4xOTLlhazkvJogMTkyAAAAwAAAAAAAAAAEAAAAAAAAAMMACQpndWlsZP4xOTPlhazkvJogMTkzAAAAwQAAAAAAAAAFAAAAAAAAAMQACQpndWlsZP4xOTTlhazkvJogMTk0AAAAwgAAAAAAAAAGAAAAAAAAAMUACQpndWlsZP4xOTXlhazkvJogMTk1AAAAwwAAAAAAAAAHAAAAAAAAAMYACQpndWlsZP4xOTblhazkvJogMTk2AAAAxAAAAAAAAAABAAAAAAAAAMcACQpndWlsZP4xOTflhazkvJogMTk3AAAAxQAAAAAAAAACAAAAAAAAAMgACQpndWlsZP4xOTjlhazkvJogMTk4AAAAxgAAAAAAAAADAAAAAAAAAMkACQpndWlsZP4xOTnlhazkvJogMTk5AAAAxwAAAAAAAAAEAAAAAAAAAMoACQpndWlsZP4yMDDlhazkvJogMjAwAAAAyAAAAAAAAAAFAAAAAAAAAMsACQpndWlsZP4yMDHlhazkvJogMjAxAAAAyQAAAAAAAAAGAAAAAAAAAMwACQpndWlsZP4yMDLlhazkvJogMjAyAAAAygAAAAAAAAAHAAAAAAAAAM0ACQpndWlsZP4yMDPlhazkvJogMjAzAAAAywAAAAAAAAABAAAAAAAAAM4ACQpndWlsZP4yMDTlhazkvJogMjA0AAAAzAAAAAAAAAACAAAAAAAAAM8ACQpndWlsZP4yMDXlhazkvJogMjA1AAAAzQAAAAAAAAADAAAAAAAAANAACQpndWlsZP4yMDblhazkvJogMjA2AAAAzgAAAAAAAAAEAAAAAAAAANEACQpndWlsZP4yMDflhazkvJogMjA3AAAAzwAAAAAAAAAFAAAAAAAAANIACQpndWlsZP4yMDjlhazkvJogMjA4AAAA0AAAAAAAAAAGAAAAAAAAANMACQpndWlsZP4yMDnlhazkvJogMjA5AAAA0QAAAAAAAAAHAAAAAAAAANQACQpndWlsZP4yMTDlhazkvJogMjEwAAAA0gAAAAAAAAABAAAAAAAAANUACQpndWlsZP4yMTHlhazkvJogMjExAAAA0wAAAAAAAAACAAAAAAAAANYACQpndWlsZP4yMTLlhazkvJogMjEyAAAA1AAAAAAAAAADAAAAAAAAANcACQpndWlsZP4yMTPlhazkvJogMjEzAAAA1QAAAAAAAAAEAAAAAAAAANgACQpndWlsZP4yMTTlhazkvJogMjE0AAAA1gAAAAAAAAAFAAAAAAAAANkACQpndWlsZP4yMTXlhazkvJogMjE1AAAA1wAAAAAAAAAGAAAAAAAAANoACQpndWlsZP4yMTblhazkvJogMjE2AAAA2AAAAAAAAAAHAAAAAAAAANsACQpndWlsZP4yMTflhazkvJogMjE3AAAA2QAAAAAAAAABAAAAAAAAANwACQpndWlsZP4yMTjlhazkvJogMjE4AAAA2gAAAAAAAAACAAAAAAAAAN0ACQpndWlsZP4yMTnlhazkvJogMjE5AAAA2wAAAAAAAAADAAAAAAAAAN4ACQpndWlsZP4yMjDlhazkvJogMjIwAAAA3AAAAAAAAAAEAAAAAAAAAN8ACQpndWlsZP4yMjHlhazkvJogMjIxAAAA3QAAAAAAAAAFAAAAAAAAAOAACQpndWlsZP4yMjLlhazkvJogMjIyAAAA3gAAAAAAAAAGAAAAAAAAAOEACQpndWlsZP4yMjPlhazkvJogMjIzAAAA3wAAAAAAAAAHAAAAAAAAAOIACQpndWlsZP4yMjTlhazkvJogMjI0AAAA4AAAAAAAAAABAAAAAAAAAOMACQpndWlsZP4yMjXlhazkvJogMjI1AAAA4QAAAAAAAAACAAAAAAAAAOQACQpndWlsZP4yMjblhazkvJogMjI2AAAA4gAAAAAAAAADAAAAAAAAAOUACQpndWlsZP4yMjflhazkvJogMjI3AAAA4wAAAAAAAAAEAAAAAAAAAOYACQpndWlsZP4yMjjlhazkvJogMjI4AAAA5AAAAAAAAAAFAAAAAAAAAOcACQpndWlsZP4yMjnlhazkvJogMjI5AAAA5QAAAAAAAAAGAAAAAAAAAOgACQpndWlsZP4yMzDlhazkvJogMjMwAAAA5gAAAAAAAAAHAAAAAAAAAOkACQpndWlsZP4yMzHlhazkvJogMjMxAAAA5wAAAAAAAAABAAAAAAAAAOoACQpndWlsZP4yMzLlhazkvJogMjMyAAAA6AAAAAAAAAACAAAAAAAAAOsACQpndWlsZP4yMzPlhazkvJogMjMzAAAA6QAAAAAAAAADAAAAAAAAAOwACQpndWlsZP4yMzTlhazkvJogMjM0AAAA6gAAAAAAAAAEAAAAAAAAAO0ACQpndWlsZP4yMzXlhazkvJogMjM1AAAA6wAAAAAAAAAFAAAAAAAAAO4ACQpndWlsZP4yMzblhazkvJogMjM2AAAA7AAAAAAAAAAGAAAAAAAAAO8ACQpndWlsZP4yMzflhazkvJogMjM3AAAA7QAAAAAAAAAHAAAAAAAAAPAACQpndWlsZP4yMzjlhazkvJogMjM4AAAA7gAAAAAAAAABAAAAAAAAAPEACQpndWlsZP4yMznlhazkvJogMjM5AAAA7wAAAAAAAAACAAAAAAAAAPIACQpndWlsZP4yNDDlhazkvJogMjQwAAAA8AAAAAAAAAADAAAAAAAAAPMACQpndWlsZP4yNDHlhazkvJogMjQxAAAA8QAAAAAAAAAEAAAAAAAAAPQACQpndWlsZP4yNDLlhazkvJogMjQyAAAA8gAAAAAAAAAFAAAAAAAAAPUACQpndWlsZP4yNDPlhazkvJogMjQzAAAA8wAAAAAAAAAGAAAAAAAAAPYACQpndWlsZP4yNDTlhazkvJogMjQ0AAAA9AAAAAAAAAAHAAAAAAAAAPcACQpndWlsZP4yNDXlhazkvJogMjQ1AAAA9QAAAAAAAAABAAAAAAAAAPgACQpndWlsZP4yNDblhazkvJogMjQ2AAAA9gAAAAAAAAACAAAAAAAAAPkACQpndWlsZP4yNDflhazkvJogMjQ3AAAA9wAAAAAAAAADAAAAAAAAAPoACQpndWlsZP4yNDjlhazkvJogMjQ4AAAA+AAAAAAAAAAEAAAAAAAAAPsACQpndWlsZP4yNDnlhazkvJogMjQ5AAAA+QAAAAAAAAAFAAAAAAAAAPwACQpndWlsZP4yNTDlhazkvJogMjUwAAAA+gAAAAAAAAAGAAAAAAAAAP0ACQpndWlsZP4yNTHlhazkvJogMjUxAAAA+wAAAAAAAAAHAAAAAAAAAP4ACQpndWlsZP4yNTLlhazkvJogMjUyAAAA/AAAAAAAAAABAAAAAAAAAP8ACQpndWlsZP4yNTPlhazkvJogMjUzAAAA/QAAAAAAAAACAAAAAAAAAQAACQpndWlsZP4yNTTlhazkvJogMjU0AAAA/gAAAAAAAAADAAAAAAAAAQEACQpndWlsZP4yNTXlhazkvJogMjU1AAAA/wAAAAAAAAAEAAAAAAAAAQIACQpndWlsZP4yNTblhazkvJogMjU2AAABAAAAAAAAAAAFAAAAAAAAAQUACQpndWlsZP4yNTflhazkvJogMjU3AAABAQAAAAAAAAAGAAAAAAAAAQYACQpndWlsZP4yNTjlhazkvJogMjU4AAABAgAAAAAAAAAHAAAAAAAAAQcACQpndWlsZP4yNTnlhazkvJogMjU5AAABAwAAAAAAAAABAAAAAAAAAQgACQpndWlsZP4yNjDlhazkvJogMjYwAAABBAAAAAAAAAACAAAAAAAAAQkACQpndWlsZP4yNjHlhazkvJogMjYxAAABBQAAAAAAAAADAAAAAAAAAQoACQpndWlsZP4yNjLlhazkvJogMjYyAAABBgAAAAAAAAAEAAAAAAAAAQsACQpndWlsZP4yNjPlhazkvJogMjYzAAABBwAAAAAAAAAFAAAAAAAAAQwACQpndWlsZP4yNjTlhazkvJogMjY0AAABCAAAAAAAAAAGAAAAAAAAAQ0ACQpndWlsZP4yNjXlhazkvJogMjY1AAABCQAAAAAAAAAHAAAAAAAAAQ4ACQpndWlsZP4yNjblhazkvJogMjY2AAABCgAAAAAAAAABAAAAAAAAAQ8ACQpndWlsZP4yNjflhazkvJogMjY3AAABCwAAAAAAAAACAAAAAAAAARAACQpndWlsZP4yNjjlhazkvJogMjY4AAABDAAAAAAAAAADAAAAAAAAAREACQpndWlsZP4yNjnlhazkvJogMjY5AAABDQAAAAAAAAAEAAAAAAAAARIACQpndWlsZP4yNzDlhazkvJogMjcwAAABDgAAAAAAAAAFAAAAAAAAARMACQpndWlsZP4yNzHlhazkvJogMjcxAAABDwAAAAAAAAAGAAAAAAAAARQACQpndWlsZP4yNzLlhazkvJogMjcyAAABEAAAAAAAAAAHAAAAAAAAARUACQpndWlsZP4yNzPlhazkvJogMjczAAABEQAAAAAAAAABAAAAAAAAARYACQpndWlsZP4yNzTlhazkvJogMjc0AAABEgAAAAAAAAACAAAAAAAAARcACQpndWlsZP4yNzXlhazkvJogMjc1AAABEwAAAAAAAAADAAAAAAAAARgACQpndWlsZP4yNzblhazkvJogMjc2AAABFAAAAAAAAAAEAAAAAAAAARkACQpndWlsZP4yNzflhazkvJogMjc3AAABFQAAAAAAAAAFAAAAAAAAARoACQpndWlsZP4yNzjlhazkvJogMjc4AAABFgAAAAAAAAAGAAAAAAAAARsACQpndWlsZP4yNznlhazkvJogMjc5AAABFwAAAAAAAAAHAAAAAAAAARwACQpndWlsZP4yODDlhazkvJogMjgwAAABGAAAAAAAAAABAAAAAAAAAR0ACQpndWlsZP4yODHlhazkvJogMjgxAAABGQAAAAAAAAACAAAAAAAAAR4ACQpndWlsZP4yODLlhazkvJogMjgyAAABGgAAAAAAAAADAAAAAAAAAR8ACQpndWlsZP4yODPlhazkvJogMjgzAAABGwAAAAAAAAAEAAAAAAAAASAACQpndWlsZP4yODTlhazkvJogMjg0AAABHAAAAAAAAAAFAAAAAAAAASEACQpndWlsZP4yODXlhazkvJogMjg1AAABHQAAAAAAAAAGAAAAAAAAASIACQpndWlsZP4yODblhazkvJogMjg2AAABHgAAAAAAAAAHAAAAAAAAASMACQpndWlsZP4yODflhazkvJogMjg3AAABHwAAAAAAAAABAAAAAAAAASQACQpndWlsZP4yODjlhazkvJogMjg4AAABIAAAAAAAAAACAAAAAAAAASUACQpndWlsZP4yODnlhazkvJogMjg5AAABIQAAAAAAAAADAAAAAAAAASYACQpndWlsZP4yOTDlhazkvJogMjkwAAABIgAAAAAAAAAEAAAAAAAAAScACQpndWlsZP4yOTHlhazkvJogMjkxAAABIwAAAAAAAAAFAAAAAAAAASgACQpndWlsZP4yOTLlhazkvJogMjkyAAABJAAAAAAAAAAGAAAAAAAAASkACQpndWlsZP4yOTPlhazkvJogMjkzAAABJQAAAAAAAAAHAAAAAAAAASoACQpndWlsZP4yOTTlhazkvJogMjk0AAABJgAAAAAAAAABAAAAAAAAASsACQpndWlsZP4yOTXlhazkvJogMjk1AAABJwAAAAAAAAACAAAAAAAAASwACQpndWlsZP4yOTblhazkvJogMjk2AAABKAAAAAAAAAADAAAAAAAAAS0ACQpndWlsZP4yOTflhazkvJogMjk3AAABKQAAAAAAAAAEAAAAAAAAAS4ACQpndWlsZP4yOTjlhazkvJogMjk4AAABKgAAAAAAAAAFAAAAAAAAAS8ACQpndWlsZP4yOTnlhazkvJogMjk5AAABKwAAAAAAAAAGAAAAAAAAATAACQpndWlsZP4zMDDlhazkvJogMzAw"}', 'league/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('league/2/0', 1, 54, 4294967297, 1, '{"Group":"league/2","Number":0,"Written":310,"Records":"AAAAAAAAAAAAAAACAAAAAAAAATMABwhndWlsZP4x5YWs5LyaIDEAAAABAAAAAAAAAAMAAAAAAAABNAAHCGd1aWxk/jLlhazkvJogMgAAAAIAAAAAAAAABAAAAAAAAAE1AAcIZ3VpbGT+M+WFrOS8miAz"}', 'league/2');


--
-- Data for Name: compat_troupe_leaderboard_receipts; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_leaderboard_receipts VALUES ('league/0', 1, 24, 4294967297, 1, '{"Group":"league","Number":0,"Written":260,"Time":"2026-12-31T05:52:17.887161538Z","Receipts":"7hempQJ2//MW5MksZeISXQI5UoMrMSQ0Nw8ArYLzMApKzQt9kwgAbtKPgGvxLfYzDiPhA+aN3Y09zOB6HU6zGyaFVPgHqaT4D1zRrlL0pXXk7GJ1mN3qIGHpLfJVAbaQD7K9BHTiLeg0plz9YXud4KKUAyF7KZqHaGmjmGb2eYlV/MLAOh89dkoFt0skctf5u37HrXTE3YmbVWkfjUO1fX3ks0ZWzrf+VZBSI+imxC4avwGYvSvrQqSxiDCOGaNVuNxOsV7QK5ZrzXMXaWToqNupFgyFvSUIprWqGv/1Gh7ychE3iMB83dBeToUl3C25biYRLAm0mqs20mXulS0zTZBSxQ9KL9nlOFzD3k5xbIZ4AMmBwgk+6wsTGeHcLT1aTx63EaBYoLAM5IqvoISjt2GV4PhHXoNLsGgxFgnn8p5ZXEUSh/tavbb2+dGkvItSYFma3b2yAB3mGT8Q6XxAdN8UZf7TSNW7a9wXZN/yWDZUHId4jYerThoqgs963VDLn0Q+QI2KUAzXvfmm40JoDv7pkThnkk1G3D+D7b5/xXTZP85zZuQJRq6X7IL2IOfTX8/fojhmOLYL+oyo9YXuJML32yo0HHJ3ySO4B2+rXgBWdzwdGEK7cgQ0nSK5tgUsOAcgmkSKZeYV1e59DCnVzlh6w78WKhGM2bcjKazMfdKz3pbpO+ebOZH7GEoXuCFUURCV96bdp0s1jPA5ODZlLoyl2XN697T9mKZxmsE1m2QLyuKJEcNvjEa2bOyp+6KJs+r2Ie2hjASYi/JX6BPh6Tyx+UVu7dV5fN3jz10Q7w5ppVkYF35MI+ifTkhLnWDpD0pnEBtSXVfBLNzXeBZoLx9b3WQfTruMzSogVjDd4UQHxmAyIy+AWOroBh1MEdqQPr1kpvph4b551ZyMcankcJhTD0b/OWMDYClX6p+ZbvI80nefkKjNfQ3q/5mS29SB93W5wvKQbCn8T3KvG80u2ETt3y+FFae8aDIaB8SPGQGUXRIpKN+0K7wtD23+SAwXHe7d0xmCjl9qv88BcUUOIyG0pfuXGBDfAVLdvTErye4k8nGPXmDIuoWVVolDj0KbHmsAfYeBXR2hSCYR6MYO03CGSiSCzRBj+SFqlNibx3vSWx9xiOI6Jph8ukQ3188QBtWxHuKAuMl6Dv1PCPE8UzVa2tPJDc8/3xkFUoo99KpBggm8xRj67K7HZtmD203TjauGCkZO+eGQ3YS40zLkmneyllid/acZQVYEa/mBxafhcaxKyM7CMUUD4WTfD/ju/FF644/5rheH/b5olt/4YhFWKl/y0BixWB45DLnijUqS9R/86j3Sf0aocRQTmjwpS5BI/EEl5kt2gajIl9d7tSPmN4cTIpM0SUms5H62Pqp85BKYH3H5DOMstkqGYUk7BRlqrxvzxV/NqbbIQpypsm5Xwod5zlxANRW0suKRdbrbHWf+kHEUkfuvV7Y7xYBYAwaQ6GxXbh8LujOWoUfl0Yr+Rx5gFmd8migC+Bo8AXecyfPuVxzDjb8e6X/fFcs06tPnW5Qx3KvySMIbaOkDWd/TICSxVoMvgEv0KaQpXWM7Dn0/HYaY1+gzqIIp+ZOfW5sA7FE64khK21VZFzfud9uRwQMjHwlcoZcoHOpX6RFq3LEwkssD4USgjGoKYbDnc/XS2uy0QB3FnB2I0epVjPCYY5HMa+SliZLv1LEkyg+y4u6MC5Nwsb3yqAhXpQI2N8e/0PCba9RhuyV9bzQdZ8iBWt7N+egOF16GtcWSc1Nf6DHt+WLuxwmFt580YoUmO7OzdlwNnGNTyBGBA5y5QiAEgDongIDhnftIKJAysWzp7/xTNM3DBKnxMe0skj95dbKHsW0xbBHemhdYvjoxfXdsiCk6wKEzYPxX7soT57IzHaI59M3oPJmxji3ec+gpGmU/lkcfcFqhtGRFHsiTw4EUqCJ/aPOyZfvoCP1AF1h23psmfvZbenGGrk/eaSwEjEZEw2rO8QPTDXcKDGx3HqHJ1tV2T01GOq8rrB65Kev2vgSXt7FI5mCd6KUJH0Bmiz2rYDUco+Ai/MSZ7vnMZpyj4Zw9+NDBLvFVhydY5Ak5b8E7t/fc4Ra4XSSMX0cyucFz2zVsRhlduwiZUBMNF0f8kP+e1SMZWaa8Kfq/7BZM2tzJB5V5p3hNKve8hRP06OyrrFD/rSPphhwBqDlRe+jZPTOJLd19SxQzftTEg6YiV+pVreWTtwE56BCvwD3yUN/7cuT2QxU57Vv5vRJpH/5bNm8z2ad1yffn3ArEodXRVPy8dkib1K3TyVTfso3xqDrCqMTEVRyvET3ogxBtjI5ydIBe/VAvjcpaNOvQh+JmSxra0VU131kAd9i56dikdfrI87sK6asTfvEud+YpwNyz9YmhgXWKvK1nv2hDtCGjLyFg2xaAnREDy+NIZ4IZYHJFG6pTHektvDE/UjLFdyVXTv/dZB7nx8BvuTQFTZYluOB93xJxcxDjLXOH98xo79RxiwQbwlLmZbWvK06MOEQfyBaO/NrBFpGHEGA+AdMxza2Ri1Rsf9HxnQgk4EauFYw5C081AoVDs3VF9KX31Hfq53x4m+XJwGJwPpsVJGZsIR+dAI8UzZ0d/qlTfq5gyHgsbXXw1l0b6Ehvu8fqninPc3TzF4QhEmYb3VKo4WETEW2NegAODn+lTFaeQ3ijNXAvpg06IX5BImp+4Ohx8yG2BotBnMntPe0SfOSJITw="}', 'league');


--
-- Data for Name: compat_troupe_leaderboard_seasons; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_leaderboard_seasons VALUES ('troupe_leaderboard/@points', 1, 64, 8589934593, 1, NULL);
INSERT INTO public.compat_troupe_leaderboard_seasons VALUES ('troupe_leaderboard/@league', 1, 54, 8589934597, 1, '{"Seasons":[{"Season":{"Board":"league","Number":1,"Start":"2026-12-31T05:52:17.668088567Z","End":"2026-12-31T05:52:39.706011476Z"},"LowerWins":false,"Pages":1,"Paid":true,"Expired":false},{"Season":{"Board":"league","Number":2,"Start":"2026-12-31T05:52:39.706011476Z","End":"2026-12-31T05:52:57.706011476Z"},"LowerWins":false,"Pages":1,"Paid":true,"Expired":false}]}');


--
-- Data for Name: compat_troupe_match; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_match VALUES ('troupe.matchmaking.match/@NR4EXYL5QF36RW5BZ3DPHWG2AX', 1, 34, 4294967299, 1, NULL, 0);
INSERT INTO public.compat_troupe_match VALUES ('troupe.matchmaking.match/@LXTUSVAJVBS53KWRVTNJX75HQZ', 1, 129, 4294967299, 1, NULL, 0);
INSERT INTO public.compat_troupe_match VALUES ('troupe.matchmaking.match/@OWMMAF5IPJZ5U6CJMPDO2CQ2GW', 1, 137, 4294967297, 1, '{"Queue":"casual","Parties":[{"Members":[{"Player":{"Kind":"player","Node":"","ID":0,"Name":"00b11af64c28520356394ad7"},"Ticket":"AR4Q2UNQ3AEO5YDZWD36CP7WC7","Data":"{\"Name\":\"Eve\"}"}],"Waited":477239457},{"Members":[{"Player":{"Kind":"player","Node":"","ID":0,"Name":"2c78db48552426b28620aba8"},"Ticket":"UPJEGIZESM57UP5OXVZAR4BYDT","Data":"{\"Name\":\"Fay\"}"}],"Waited":472179910},{"Members":[{"Player":{"Kind":"player","Node":"","ID":0,"Name":"f10cc0d10fa3b023ec03f9c5"},"Ticket":"DZ6OCMCE3FLCVW7MP575HT5QU4","Data":"{\"Name\":\"Gus\"}"}],"Waited":468669968},{"Members":[{"Player":{"Kind":"player","Node":"","ID":0,"Name":"661e5bfe3734e9e83ae7e340"},"Ticket":"U7NYOYRV6VUELBMDT4O6FK2B6T","Data":"{\"Name\":\"Hal\"}"}],"Waited":466302679}],"Decided":"2026-12-31T05:53:00.240563276+00:00","Result":0}', 1798696380240563);


--
-- Name: compat_gate_keys compat_gate_keys_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_gate_keys
    ADD CONSTRAINT compat_gate_keys_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_inbox compat_inbox_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_inbox
    ADD CONSTRAINT compat_inbox_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_mq compat_mq_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_mq
    ADD CONSTRAINT compat_mq_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_player compat_player_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_player
    ADD CONSTRAINT compat_player_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_room compat_room_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_room
    ADD CONSTRAINT compat_room_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_clock compat_troupe_clock_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_clock
    ADD CONSTRAINT compat_troupe_clock_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_cluster compat_troupe_cluster_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_cluster
    ADD CONSTRAINT compat_troupe_cluster_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_leaderboard_page compat_troupe_leaderboard_page_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_leaderboard_page
    ADD CONSTRAINT compat_troupe_leaderboard_page_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_leaderboard compat_troupe_leaderboard_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_leaderboard
    ADD CONSTRAINT compat_troupe_leaderboard_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_leaderboard_receipts compat_troupe_leaderboard_receipts_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_leaderboard_receipts
    ADD CONSTRAINT compat_troupe_leaderboard_receipts_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_leaderboard_seasons compat_troupe_leaderboard_seasons_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_leaderboard_seasons
    ADD CONSTRAINT compat_troupe_leaderboard_seasons_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_match compat_troupe_match_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_match
    ADD CONSTRAINT compat_troupe_match_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_inbox_ix_outbox_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_inbox_ix_outbox_due ON public.compat_inbox USING btree (ix_outbox_due, doc_key);


--
-- Name: compat_player_ix_points; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_player_ix_points ON public.compat_player USING btree (ix_points, doc_key);


--
-- Name: compat_player_ix_ranked; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_player_ix_ranked ON public.compat_player USING btree (ix_ranked, doc_key);


--
-- Name: compat_room_ix_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_room_ix_due ON public.compat_room USING btree (ix_due, doc_key);


--
-- Name: compat_troupe_leaderboard_page_ix_group; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_leaderboard_page_ix_group ON public.compat_troupe_leaderboard_page USING btree (ix_group, doc_key);


--
-- Name: compat_troupe_leaderboard_receipts_ix_group; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_leaderboard_receipts_ix_group ON public.compat_troupe_leaderboard_receipts USING btree (ix_group, doc_key);


--
-- Name: compat_troupe_match_ix_decided; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_match_ix_decided ON public.compat_troupe_match USING btree (ix_decided, doc_key);


--
-- PostgreSQL database dump complete
--



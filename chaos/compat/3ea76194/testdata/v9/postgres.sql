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
-- Name: compat_gambler; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_gambler (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_gold bigint DEFAULT 0
);


--
-- Name: TABLE compat_gambler; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_gambler IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_gambler_history; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_gambler_history (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_time bigint DEFAULT 0
);


--
-- Name: TABLE compat_gambler_history; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_gambler_history IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_history_links; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_history_links (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_time bigint DEFAULT 0
);


--
-- Name: TABLE compat_history_links; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_history_links IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_table; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_table (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: TABLE compat_table; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_table IS 'troupe: rows without data have zero in the ix_ columns';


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
    data text,
    ix_unindexed bigint DEFAULT 0,
    ix_due bigint DEFAULT 0,
    ix_expires bigint DEFAULT 0,
    ix_planned bigint DEFAULT 0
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
    ix_group text DEFAULT ''::text COLLATE pg_catalog."C"
);


--
-- Name: TABLE compat_troupe_leaderboard_page; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_leaderboard_page IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_troupe_leaderboard_player; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_leaderboard_player (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: TABLE compat_troupe_leaderboard_player; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_leaderboard_player IS 'troupe: rows without data have zero in the ix_ columns';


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
    ix_group text DEFAULT ''::text COLLATE pg_catalog."C"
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
-- Name: compat_troupe_room; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_room (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_due bigint DEFAULT 0
);


--
-- Name: TABLE compat_troupe_room; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_room IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_troupe_room_outages; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_room_outages (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: TABLE compat_troupe_room_outages; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_room_outages IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Data for Name: compat_gambler; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_gambler VALUES ('gambler/4503599627370496', 1, 18, 4294967298, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"table","Room":"ABCDEFGHIJKLMNOPQRSTUVWX27","Seat":0,"Playing":true,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"table","Node":"","ID":0,"Name":"ABCDEFGHIJKLMNOPQRSTUVWX27"},"Pass":5172728128406690746,"Entered":true,"Mode":"","Past":null,"Stake":100,"Settled":[{"Pass":5172728128406690746,"Last":1}]}},"Gold":-90,"Receipts":[{"Prize":10,"Payout":0,"Interim":true,"Aborted":false}]}', -90);
INSERT INTO public.compat_gambler VALUES ('gambler/4503599627370498', 1, 19, 4294967298, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":true,"Mode":"","Past":[{"Room":{"Kind":"table","Node":"","ID":0,"Name":"ABCDEFGHIJKLMNOPQRSTUVWX27"},"Pass":3927204938341242935}]}},"Gold":-100,"Receipts":null}', -100);
INSERT INTO public.compat_gambler VALUES ('troupe:CheckSave', 0, 0, 4294967297, 1, NULL, NULL);


--
-- Data for Name: compat_gambler_history; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_gambler_history VALUES ('24:gambler/4503599627370498 11.213.11.11', 1, 19, 4294967297, 1, '{"time":"2027-01-04T17:30:32.354293Z","cause":"handler","handler":"RoomMessage","reason":"seat in table/ABCDEFGHIJKLMNOPQRSTUVWX27","from":"table/ABCDEFGHIJKLMNOPQRSTUVWX27","changes":[{"path":"Gold","before":0,"after":-100}],"was":"0","is":"hgs2lsmhfh22"}', 1799083832354293);
INSERT INTO public.compat_gambler_history VALUES ('24:gambler/4503599627370496 11.212.11.11', 1, 18, 4294967297, 1, '{"time":"2027-01-04T17:30:32.35143Z","cause":"handler","handler":"RoomMessage","reason":"seat in table/ABCDEFGHIJKLMNOPQRSTUVWX27","from":"table/ABCDEFGHIJKLMNOPQRSTUVWX27","changes":[{"path":"Gold","before":0,"after":-100}],"was":"0","is":"hgs2lsmhfh22"}', 1799083832351430);
INSERT INTO public.compat_gambler_history VALUES ('24:gambler/4503599627370496 11.212.11.12', 1, 18, 4294967298, 1, '{"time":"2027-01-04T17:30:32.380655Z","cause":"handler","handler":"RoomMessage","reason":"result of table/ABCDEFGHIJKLMNOPQRSTUVWX27","changes":[{"path":"Gold","before":-100,"after":-90}],"was":"hgs2lsmhfh22","is":"ho8r0l8j77b4"}', 1799083832380655);


--
-- Data for Name: compat_history_links; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: compat_table; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_table VALUES ('table/@ABCDEFGHIJKLMNOPQRSTUVWX27', 1, 30, 8589934593, 1, NULL);


--
-- Data for Name: compat_troupe_clock; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_clock VALUES ('reference', 0, 0, 4294967297, 1, '{"time":"2027-01-04T17:30:32.329201399Z","revision":0}');


--
-- Data for Name: compat_troupe_cluster; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_cluster VALUES ('troupe:probe:0', 0, 0, 12884901889, 1, '{"padding":"................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................"}');
INSERT INTO public.compat_troupe_cluster VALUES ('troupe:cluster', 0, 0, 17179869185, 1, '{"name":"mygame","id":"82711081aae5f4e7","generation":1,"node":"n1","heartbeat":"612e0b10c71a5191","index":32,"at":1799083833312}');


--
-- Data for Name: compat_troupe_leaderboard; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_leaderboard VALUES ('troupe_leaderboard/@winnings', 1, 20, 4294967297, 2, '{"Sequence":2,"Changes":"AAAAAAAAAAAAAAAKAAAAAAAAAAEAGABnYW1ibGVy/jQ1MDM1OTk2MjczNzA0OTY=","Receipts":"7ixsnDQVXk8=","NoPages":true,"NoBatches":true,"Season":{"Board":"winnings","Number":1,"Start":"2027-01-04T17:30:32.433006472Z","End":"0001-01-01T00:00:00Z"},"IndexedFrom":1,"Keep":2592000000000000,"Due":9223372036854775807,"Expires":9223372036854775807,"Planned":1799083832434}', 0, 9223372036854775807, 9223372036854775807, 1799083832434);


--
-- Data for Name: compat_troupe_leaderboard_page; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: compat_troupe_leaderboard_player; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_leaderboard_player VALUES ('4cd9b2fa95dd78722ce5c4f7/winnings/1', 0, 0, 1, 1, '{"Board":"winnings","Season":1}');


--
-- Data for Name: compat_troupe_leaderboard_receipts; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: compat_troupe_leaderboard_seasons; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_leaderboard_seasons VALUES ('troupe_leaderboard/@winnings', 1, 20, 8589934593, 1, '{"Seasons":null}');


--
-- Data for Name: compat_troupe_room; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_room VALUES ('table/@ABCDEFGHIJKLMNOPQRSTUVWX27', 1, 30, 4294967298, 1, '{"Due":"2027-01-04T17:30:43.325490709+00:00","Members":[{"Player":{"Kind":"gambler","Node":"","ID":4503599627370496,"Name":""},"Name":"","Status":0,"Since":"2027-01-04T17:30:32.373786682+00:00","Number":0,"Pass":5172728128406690746,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z","Stake":100,"Paid":100,"Settled":3,"Settlements":["20","30"]},{"Player":{"Kind":"gambler","Node":"","ID":4503599627370498,"Name":""},"Name":"","Status":2,"Since":"2027-01-04T17:30:32.400889269+00:00","Number":0,"Pass":3927204938341242935,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z","Stake":100,"Paid":100,"HeldSince":"2027-01-04T17:30:32.400892355+00:00","HeldFor":86400000000000,"Freed":true}],"Opened":"2027-01-04T17:30:32.37378077+00:00","LastNumber":0,"Mode":"","Remember":true,"Ended":"0001-01-01T00:00:00Z","Deleted":"0001-01-01T00:00:00Z","Aborted":false,"Finished":false,"TimeoutSet":"0001-01-01T00:00:00Z","Timeout":0,"Node":"","Pauses":null,"Sessions":null,"MaxPause":86400000000000,"Stopped":"2027-01-04T17:30:33.325490709+00:00"}', 1799083843325490);


--
-- Data for Name: compat_troupe_room_outages; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_room_outages VALUES ('troupe.room.watchdog/0', 1, 29, 4294967297, 1, '{"Checked":"2027-01-04T17:30:33.325233467+00:00","Outages":[{"Start":"2027-01-04T17:30:32.445691758+00:00","End":"2027-01-04T17:30:33.324831404+00:00","Length":879139646}]}');


--
-- Name: compat_gambler_history compat_gambler_history_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_gambler_history
    ADD CONSTRAINT compat_gambler_history_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_gambler compat_gambler_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_gambler
    ADD CONSTRAINT compat_gambler_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_history_links compat_history_links_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_history_links
    ADD CONSTRAINT compat_history_links_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_table compat_table_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_table
    ADD CONSTRAINT compat_table_pkey PRIMARY KEY (doc_key);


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
-- Name: compat_troupe_leaderboard_player compat_troupe_leaderboard_player_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_leaderboard_player
    ADD CONSTRAINT compat_troupe_leaderboard_player_pkey PRIMARY KEY (doc_key);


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
-- Name: compat_troupe_room_outages compat_troupe_room_outages_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_room_outages
    ADD CONSTRAINT compat_troupe_room_outages_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_room compat_troupe_room_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_room
    ADD CONSTRAINT compat_troupe_room_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_gambler_history_ix_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_gambler_history_ix_time ON public.compat_gambler_history USING btree (ix_time, doc_key);


--
-- Name: compat_gambler_ix_gold; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_gambler_ix_gold ON public.compat_gambler USING btree (ix_gold, doc_key);


--
-- Name: compat_history_links_ix_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_history_links_ix_time ON public.compat_history_links USING btree (ix_time, doc_key);


--
-- Name: compat_troupe_leaderboard_ix_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_leaderboard_ix_due ON public.compat_troupe_leaderboard USING btree (ix_due, doc_key);


--
-- Name: compat_troupe_leaderboard_ix_expires; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_leaderboard_ix_expires ON public.compat_troupe_leaderboard USING btree (ix_expires, doc_key);


--
-- Name: compat_troupe_leaderboard_ix_planned; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_leaderboard_ix_planned ON public.compat_troupe_leaderboard USING btree (ix_planned, doc_key);


--
-- Name: compat_troupe_leaderboard_ix_unindexed; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_leaderboard_ix_unindexed ON public.compat_troupe_leaderboard USING btree (ix_unindexed, doc_key);


--
-- Name: compat_troupe_leaderboard_page_ix_group; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_leaderboard_page_ix_group ON public.compat_troupe_leaderboard_page USING btree (ix_group, doc_key);


--
-- Name: compat_troupe_leaderboard_receipts_ix_group; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_leaderboard_receipts_ix_group ON public.compat_troupe_leaderboard_receipts USING btree (ix_group, doc_key);


--
-- Name: compat_troupe_room_ix_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_room_ix_due ON public.compat_troupe_room USING btree (ix_due, doc_key);


--
-- PostgreSQL database dump complete
--



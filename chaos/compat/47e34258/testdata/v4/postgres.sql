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
-- Name: compat_history_links; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_history_links (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_time bigint DEFAULT 0 NOT NULL
);


--
-- Name: compat_history_status; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_history_status (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: compat_mailbox; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_mailbox (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_outbox_due bigint DEFAULT 0 NOT NULL
);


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
-- Name: compat_profile; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_profile (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_realm bigint DEFAULT 0 NOT NULL
);


--
-- Name: compat_profile_history; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_profile_history (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_time bigint DEFAULT 0 NOT NULL
);


--
-- Name: compat_troupe_account; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_account (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_due bigint DEFAULT 0 NOT NULL,
    ix_failed bigint DEFAULT 0 NOT NULL,
    ix_erased bigint DEFAULT 0 NOT NULL
);


--
-- Name: compat_troupe_account_claim; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_account_claim (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: compat_troupe_job; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_job (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_name text DEFAULT ''::text NOT NULL COLLATE pg_catalog."C"
);


--
-- Name: compat_troupe_job_list; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_job_list (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: compat_troupe_jobs; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_jobs (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Data for Name: compat_gate_keys; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_gate_keys VALUES ('gate_keys/0', 1, 74, 4294967296, 1, '{"Secret":"l1Sc3HcxYenSh4KdL041iSLTGXq7E/s1E2QikUyHuEc="}');


--
-- Data for Name: compat_history_links; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_history_links VALUES ('i10:7340032001 d663acc37d76ec022d2863f39df82a5d05eed8', 1, 38, 4294967298, 1, '{"type":"profile","key":"player/1","id":"11.226.11.12"}', 1798443525568236);
INSERT INTO public.compat_history_links VALUES ('i10:7340032001 d663acc37d880110b44afe56df758d10054f42', 1, 38, 4294967299, 1, '{"type":"profile","key":"player/1","id":"11.226.11.13"}', 1798443525572609);
INSERT INTO public.compat_history_links VALUES ('i10:7340032001 d663acc37d88c2b07bf8099482fa36a546524a', 1, 39, 8589934594, 1, '{"type":"profile","key":"player/2","id":"11.227.12.12"}', 1798443525572802);


--
-- Data for Name: compat_history_status; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_history_status VALUES ('history/0', 1, 74, 4294967298, 1, '{"Seen":"2026-12-28T07:38:53.432076924Z","Paused":false,"Horizon":"0001-01-01T00:00:00Z","Began":{"profile":"2026-12-28T07:38:44.870851338Z"},"Days":[{"Date":"2026-12-28","Entries":0,"Bytes":0}],"Counted":"2026-12-28T07:37:53.432076924Z"}');


--
-- Data for Name: compat_mailbox; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_mailbox VALUES ('player/6319832342522050', 1, 31, 8589934593, 1, NULL, 0);
INSERT INTO public.compat_mailbox VALUES ('player/7838514105240308', 1, 34, 8589934593, 1, NULL, 0);
INSERT INTO public.compat_mailbox VALUES ('player/8105233825044766', 1, 35, 8589934593, 1, NULL, 0);
INSERT INTO public.compat_mailbox VALUES ('player/7985419893239350', 1, 36, 8589934593, 1, NULL, 0);
INSERT INTO public.compat_mailbox VALUES ('player/8869470343385326', 1, 37, 8589934593, 1, NULL, 0);
INSERT INTO public.compat_mailbox VALUES ('player/2', 1, 39, 12884901891, 1, '{"Mail":["before the raise","after the raise"],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798443525108071,"Seq":3},"Partitions":4,"InPartition":{"Era":1798443526063517,"Seq":2},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_mailbox VALUES ('player/3', 1, 40, 8589934595, 1, '{"Mail":["before the raise","after the raise"],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798443525108071,"Seq":4},"Partitions":4,"InPartition":{"Era":1798443526064089,"Seq":2},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_mailbox VALUES ('player/4', 1, 41, 8589934595, 1, '{"Mail":["before the raise","after the raise"],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798443525108071,"Seq":5},"Partitions":4,"InPartition":{"Era":1798443526064089,"Seq":3},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_mailbox VALUES ('player/5', 1, 42, 8589934595, 1, '{"Mail":["before the raise","after the raise"],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798443525108071,"Seq":6},"Partitions":4,"InPartition":{"Era":1798443526064089,"Seq":4},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_mailbox VALUES ('player/6', 1, 43, 8589934595, 1, '{"Mail":["before the raise","after the raise"],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798443525108071,"Seq":7},"Partitions":4,"InPartition":{"Era":1798443526064089,"Seq":5},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_mailbox VALUES ('player/7', 1, 44, 8589934595, 1, '{"Mail":["before the raise","after the raise"],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798443525108071,"Seq":8},"Partitions":4,"InPartition":{"Era":1798443526064089,"Seq":6},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_mailbox VALUES ('player/8', 1, 45, 8589934595, 1, '{"Mail":["before the raise","after the raise"],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798443525108071,"Seq":9},"Partitions":4,"InPartition":{"Era":1798443526064089,"Seq":7},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_mailbox VALUES ('player/1', 1, 38, 8589934596, 1, '{"Mail":["before the raise","after the raise"],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798443525108071,"Seq":2},"Partitions":4,"InPartition":{"Era":1798443526063713,"Seq":2},"Out":null,"Deleted":false,"Jobs":{"Floor":1798443529396,"Done":[1798443529396]}}}', 0);
INSERT INTO public.compat_mailbox VALUES ('player/10', 1, 47, 8589934596, 1, '{"Mail":["before the raise","after the raise"],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798443525108071,"Seq":11},"Partitions":4,"InPartition":{"Era":1798443526063713,"Seq":3},"Out":null,"Deleted":false,"Jobs":{"Floor":1798443529396,"Done":[1798443529396]}}}', 0);
INSERT INTO public.compat_mailbox VALUES ('player/11', 1, 48, 8589934596, 1, '{"Mail":["before the raise","after the raise"],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798443525108071,"Seq":12},"Partitions":4,"InPartition":{"Era":1798443526063713,"Seq":4},"Out":null,"Deleted":false,"Jobs":{"Floor":1798443529396,"Done":[1798443529396]}}}', 0);
INSERT INTO public.compat_mailbox VALUES ('player/12', 1, 49, 8589934596, 1, '{"Mail":["before the raise","after the raise"],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798443525108071,"Seq":13},"Partitions":4,"InPartition":{"Era":1798443526064089,"Seq":8},"Out":null,"Deleted":false,"Jobs":{"Floor":1798443529396,"Done":[1798443529396]}}}', 0);
INSERT INTO public.compat_mailbox VALUES ('player/9', 1, 46, 8589934595, 1, '{"Mail":["before the raise","after the raise"],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798443525108071,"Seq":10},"Partitions":4,"InPartition":{"Era":1798443526064009,"Seq":2},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_mailbox VALUES ('player/100', 1, 78, 8589934593, 1, '{"Mail":null,"Outbox":{"Due":1798443536441027,"Sent":48,"SentAt":1798443533441082,"Last":{"Era":1798443525108071,"Seq":13},"In":{"Era":0,"Seq":0},"Out":[{"Number":37,"To":{"Kind":"player","Node":"","ID":1,"Name":""},"Method":"Receive","Args":"CglpbiBvdXRib3g=","At":1798443533441027,"Trace":""},{"Number":38,"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Method":"Receive","Args":"CglpbiBvdXRib3g=","At":1798443533441032,"Trace":""},{"Number":39,"To":{"Kind":"player","Node":"","ID":3,"Name":""},"Method":"Receive","Args":"CglpbiBvdXRib3g=","At":1798443533441035,"Trace":""},{"Number":40,"To":{"Kind":"player","Node":"","ID":4,"Name":""},"Method":"Receive","Args":"CglpbiBvdXRib3g=","At":1798443533441039,"Trace":""},{"Number":41,"To":{"Kind":"player","Node":"","ID":5,"Name":""},"Method":"Receive","Args":"CglpbiBvdXRib3g=","At":1798443533441041,"Trace":""},{"Number":42,"To":{"Kind":"player","Node":"","ID":6,"Name":""},"Method":"Receive","Args":"CglpbiBvdXRib3g=","At":1798443533441045,"Trace":""},{"Number":43,"To":{"Kind":"player","Node":"","ID":7,"Name":""},"Method":"Receive","Args":"CglpbiBvdXRib3g=","At":1798443533441046,"Trace":""},{"Number":44,"To":{"Kind":"player","Node":"","ID":8,"Name":""},"Method":"Receive","Args":"CglpbiBvdXRib3g=","At":1798443533441072,"Trace":""},{"Number":45,"To":{"Kind":"player","Node":"","ID":9,"Name":""},"Method":"Receive","Args":"CglpbiBvdXRib3g=","At":1798443533441073,"Trace":""},{"Number":46,"To":{"Kind":"player","Node":"","ID":10,"Name":""},"Method":"Receive","Args":"CglpbiBvdXRib3g=","At":1798443533441078,"Trace":""},{"Number":47,"To":{"Kind":"player","Node":"","ID":11,"Name":""},"Method":"Receive","Args":"CglpbiBvdXRib3g=","At":1798443533441080,"Trace":""},{"Number":48,"To":{"Kind":"player","Node":"","ID":12,"Name":""},"Method":"Receive","Args":"CglpbiBvdXRib3g=","At":1798443533441082,"Trace":""}],"Deleted":false}}', 1798443536441027);


--
-- Data for Name: compat_mq; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_mq VALUES ('mq/0', 1, 27, 4294967302, 1, '{"Era":1798443525108071,"Floor":18,"Read":18,"ReadAt":1798443529099881068,"Late":null,"Layout":{"Cluster":1,"Servers":["n1"],"From":""},"Raises":[{"To":4,"Ends":[{"Era":1798443525108071,"Seq":18}],"At":1798443529101173}]}');
INSERT INTO public.compat_mq VALUES ('mq/4/paused', 1, 59, 4294967298, 1, '{"Era":1798443526064089,"Floor":0,"Read":18,"ReadAt":1798443532397914000,"Late":null,"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq/7/paused', 1, 57, 4294967298, 1, '{"Era":1798443526064009,"Floor":0,"Read":6,"ReadAt":1798443532397904000,"Late":null,"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq_partition/4', 1, 59, 4294967299, 1, '{"Era":1798443526064089,"Floor":18,"Read":18,"ReadAt":1798443532405904974,"Late":[{"To":{"Kind":"player","Node":"","ID":3,"Name":""},"Next":12},{"To":{"Kind":"player","Node":"","ID":4,"Name":""},"Next":13},{"To":{"Kind":"player","Node":"","ID":5,"Name":""},"Next":14},{"To":{"Kind":"player","Node":"","ID":6,"Name":""},"Next":15},{"To":{"Kind":"player","Node":"","ID":7,"Name":""},"Next":16},{"To":{"Kind":"player","Node":"","ID":8,"Name":""},"Next":17},{"To":{"Kind":"player","Node":"","ID":12,"Name":""},"Next":18}],"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq_partition/7', 1, 57, 12884901891, 1, '{"Era":1798443526064009,"Floor":6,"Read":6,"ReadAt":1798443532402286838,"Late":[{"To":{"Kind":"player","Node":"","ID":9,"Name":""},"Next":6}],"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq/0/paused', 1, 27, 4294967298, 1, '{"Era":1798443525108071,"Floor":0,"Read":18,"ReadAt":1798443525578430000,"Late":null,"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq/5/paused', 1, 58, 4294967298, 1, '{"Era":1798443526063713,"Floor":0,"Read":10,"ReadAt":1798443532397912000,"Late":null,"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq/6/paused', 1, 59, 4294967298, 1, '{"Era":1798443526063517,"Floor":0,"Read":6,"ReadAt":1798443532397884000,"Late":null,"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq_partition/5', 1, 58, 4294967299, 1, '{"Era":1798443526063713,"Floor":10,"Read":10,"ReadAt":1798443532403324722,"Late":[{"To":{"Kind":"player","Node":"","ID":1,"Name":""},"Next":8},{"To":{"Kind":"player","Node":"","ID":10,"Name":""},"Next":9},{"To":{"Kind":"player","Node":"","ID":11,"Name":""},"Next":10}],"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq_partition/6', 1, 59, 4294967299, 1, '{"Era":1798443526063517,"Floor":6,"Read":6,"ReadAt":1798443532400702431,"Late":[{"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Next":6}],"Layout":{"Cluster":0,"Servers":null,"From":""}}');


--
-- Data for Name: compat_profile; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_profile VALUES ('player/6319832342522050', 1, 31, 4294967297, 1, '{"Realm":2,"Gold":12,"Cards":null}', 2);
INSERT INTO public.compat_profile VALUES ('player/7838514105240308', 1, 34, 4294967297, 1, '{"Realm":2,"Gold":13,"Cards":null}', 2);
INSERT INTO public.compat_profile VALUES ('player/8105233825044766', 1, 35, 4294967297, 1, '{"Realm":2,"Gold":14,"Cards":null}', 2);
INSERT INTO public.compat_profile VALUES ('player/7985419893239350', 1, 36, 4294967297, 1, '{"Realm":2,"Gold":15,"Cards":null}', 2);
INSERT INTO public.compat_profile VALUES ('player/8869470343385326', 1, 37, 4294967297, 1, '{"Realm":2,"Gold":11,"Cards":null}', 2);
INSERT INTO public.compat_profile VALUES ('player/3', 1, 40, 4294967297, 1, '{"Realm":1,"Gold":100,"Cards":null}', 1);
INSERT INTO public.compat_profile VALUES ('player/4', 1, 41, 4294967297, 1, '{"Realm":1,"Gold":100,"Cards":null}', 1);
INSERT INTO public.compat_profile VALUES ('player/5', 1, 42, 4294967297, 1, '{"Realm":1,"Gold":100,"Cards":null}', 1);
INSERT INTO public.compat_profile VALUES ('player/6', 1, 43, 4294967297, 1, '{"Realm":1,"Gold":100,"Cards":null}', 1);
INSERT INTO public.compat_profile VALUES ('player/7', 1, 44, 4294967297, 1, '{"Realm":1,"Gold":100,"Cards":null}', 1);
INSERT INTO public.compat_profile VALUES ('player/8', 1, 45, 4294967297, 1, '{"Realm":1,"Gold":100,"Cards":null}', 1);
INSERT INTO public.compat_profile VALUES ('player/9', 1, 46, 4294967297, 1, '{"Realm":1,"Gold":100,"Cards":null}', 1);
INSERT INTO public.compat_profile VALUES ('player/2', 1, 39, 8589934594, 1, '{"Realm":1,"Gold":100,"Cards":[{"UID":7340032001,"Name":"龙剑"}]}', 1);
INSERT INTO public.compat_profile VALUES ('player/1', 1, 38, 4294967300, 1, '{"Realm":1,"Gold":600,"Cards":[]}', 1);
INSERT INTO public.compat_profile VALUES ('player/10', 1, 47, 4294967298, 1, '{"Realm":1,"Gold":600,"Cards":null}', 1);
INSERT INTO public.compat_profile VALUES ('player/11', 1, 48, 4294967298, 1, '{"Realm":1,"Gold":600,"Cards":null}', 1);
INSERT INTO public.compat_profile VALUES ('player/12', 1, 49, 4294967298, 1, '{"Realm":1,"Gold":600,"Cards":null}', 1);
INSERT INTO public.compat_profile VALUES ('player/100', 1, 78, 4294967297, 1, NULL, 0);


--
-- Data for Name: compat_profile_history; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_profile_history VALUES ('23:player/6319832342522050 11.21f.11.11', 1, 31, 4294967297, 1, '{"time":"2026-12-28T07:38:45.185633Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":12}],"was":"0","is":"2cqmx59olbs7j"}', 1798443525185633);
INSERT INTO public.compat_profile_history VALUES ('23:player/7838514105240308 11.222.11.11', 1, 34, 4294967297, 1, '{"time":"2026-12-28T07:38:45.212546Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":13}],"was":"0","is":"2ds9rtkggayd9"}', 1798443525212546);
INSERT INTO public.compat_profile_history VALUES ('23:player/8105233825044766 11.223.11.11', 1, 35, 4294967297, 1, '{"time":"2026-12-28T07:38:45.274519Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":14}],"was":"0","is":"1nk5mu9h6ekyf"}', 1798443525274519);
INSERT INTO public.compat_profile_history VALUES ('23:player/7985419893239350 11.224.11.11', 1, 36, 4294967297, 1, '{"time":"2026-12-28T07:38:45.344524Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":15}],"was":"0","is":"2opce13bnq872"}', 1798443525344524);
INSERT INTO public.compat_profile_history VALUES ('23:player/8869470343385326 11.225.11.11', 1, 37, 4294967297, 1, '{"time":"2026-12-28T07:38:45.359651Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":11}],"was":"0","is":"2nomkajy93rls"}', 1798443525359651);
INSERT INTO public.compat_profile_history VALUES ('8:player/1 11.226.11.11', 1, 38, 4294967297, 1, '{"time":"2026-12-28T07:38:45.48858Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":100}],"was":"0","is":"17ap0cvzsoedn"}', 1798443525488580);
INSERT INTO public.compat_profile_history VALUES ('8:player/2 11.227.12.11', 1, 39, 8589934593, 1, '{"time":"2026-12-28T07:38:45.502243Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":100}],"was":"0","is":"17ap0cvzsoedn"}', 1798443525502243);
INSERT INTO public.compat_profile_history VALUES ('8:player/3 11.228.11.11', 1, 40, 4294967297, 1, '{"time":"2026-12-28T07:38:45.510304Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":100}],"was":"0","is":"17ap0cvzsoedn"}', 1798443525510304);
INSERT INTO public.compat_profile_history VALUES ('8:player/4 11.229.11.11', 1, 41, 4294967297, 1, '{"time":"2026-12-28T07:38:45.516395Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":100}],"was":"0","is":"17ap0cvzsoedn"}', 1798443525516395);
INSERT INTO public.compat_profile_history VALUES ('8:player/5 11.22a.11.11', 1, 42, 4294967297, 1, '{"time":"2026-12-28T07:38:45.521022Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":100}],"was":"0","is":"17ap0cvzsoedn"}', 1798443525521022);
INSERT INTO public.compat_profile_history VALUES ('8:player/6 11.22b.11.11', 1, 43, 4294967297, 1, '{"time":"2026-12-28T07:38:45.528515Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":100}],"was":"0","is":"17ap0cvzsoedn"}', 1798443525528515);
INSERT INTO public.compat_profile_history VALUES ('8:player/7 11.22c.11.11', 1, 44, 4294967297, 1, '{"time":"2026-12-28T07:38:45.533845Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":100}],"was":"0","is":"17ap0cvzsoedn"}', 1798443525533845);
INSERT INTO public.compat_profile_history VALUES ('8:player/8 11.22d.11.11', 1, 45, 4294967297, 1, '{"time":"2026-12-28T07:38:45.53998Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":100}],"was":"0","is":"17ap0cvzsoedn"}', 1798443525539980);
INSERT INTO public.compat_profile_history VALUES ('8:player/9 11.22e.11.11', 1, 46, 4294967297, 1, '{"time":"2026-12-28T07:38:45.544808Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":100}],"was":"0","is":"17ap0cvzsoedn"}', 1798443525544808);
INSERT INTO public.compat_profile_history VALUES ('9:player/10 11.22f.11.11', 1, 47, 4294967297, 1, '{"time":"2026-12-28T07:38:45.549924Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":100}],"was":"0","is":"17ap0cvzsoedn"}', 1798443525549924);
INSERT INTO public.compat_profile_history VALUES ('9:player/11 11.230.11.11', 1, 48, 4294967297, 1, '{"time":"2026-12-28T07:38:45.55659Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":100}],"was":"0","is":"17ap0cvzsoedn"}', 1798443525556590);
INSERT INTO public.compat_profile_history VALUES ('9:player/12 11.231.11.11', 1, 49, 4294967297, 1, '{"time":"2026-12-28T07:38:45.564831Z","cause":"handler","handler":"Enter","reason":"start","changes":[{"path":"Gold","before":0,"after":100}],"was":"0","is":"17ap0cvzsoedn"}', 1798443525564831);
INSERT INTO public.compat_profile_history VALUES ('8:player/1 11.226.11.12', 1, 38, 4294967298, 1, '{"time":"2026-12-28T07:38:45.568236Z","cause":"step","handler":"Take","changes":[{"path":"Cards[#7340032001]","after":{"UID":7340032001,"Name":"龙剑"}}],"items":[{"item":"7340032001","move":"in","path":"Cards[#7340032001]"}],"was":"17ap0cvzsoedn","is":"3tenwcsbanmyx"}', 1798443525568236);
INSERT INTO public.compat_profile_history VALUES ('8:player/1 11.226.11.13', 1, 38, 4294967299, 1, '{"time":"2026-12-28T07:38:45.572609Z","cause":"step","handler":"Give","with":["player/2"],"changes":[{"path":"Cards[#7340032001]","before":{"UID":7340032001,"Name":"龙剑"}}],"items":[{"item":"7340032001","move":"out","path":"Cards[#7340032001]"}],"was":"3tenwcsbanmyx","is":"17ap0cvzsoedn"}', 1798443525572609);
INSERT INTO public.compat_profile_history VALUES ('8:player/2 11.227.12.12', 1, 39, 8589934594, 1, '{"time":"2026-12-28T07:38:45.572802Z","cause":"step","handler":"Take","with":["player/1"],"changes":[{"path":"Cards[#7340032001]","after":{"UID":7340032001,"Name":"龙剑"}}],"items":[{"item":"7340032001","move":"in","path":"Cards[#7340032001]"}],"was":"17ap0cvzsoedn","is":"3tenwcsbanmyx"}', 1798443525572802);
INSERT INTO public.compat_profile_history VALUES ('8:player/1 11.226.11.14', 1, 38, 4294967300, 1, '{"time":"2026-12-28T07:38:49.406509Z","cause":"job","handler":"Compensate","changes":[{"path":"Gold","before":100,"after":600}],"was":"17ap0cvzsoedn","is":"d1f83iu9xv2v"}', 1798443529406509);
INSERT INTO public.compat_profile_history VALUES ('9:player/10 11.22f.11.12', 1, 47, 4294967298, 1, '{"time":"2026-12-28T07:38:50.386825Z","cause":"job","handler":"Compensate","changes":[{"path":"Gold","before":100,"after":600}],"was":"17ap0cvzsoedn","is":"d1f83iu9xv2v"}', 1798443530386825);
INSERT INTO public.compat_profile_history VALUES ('9:player/11 11.230.11.12', 1, 48, 4294967298, 1, '{"time":"2026-12-28T07:38:51.388145Z","cause":"job","handler":"Compensate","changes":[{"path":"Gold","before":100,"after":600}],"was":"17ap0cvzsoedn","is":"d1f83iu9xv2v"}', 1798443531388145);
INSERT INTO public.compat_profile_history VALUES ('9:player/12 11.231.11.12', 1, 49, 4294967298, 1, '{"time":"2026-12-28T07:38:52.386753Z","cause":"job","handler":"Compensate","changes":[{"path":"Gold","before":100,"after":600}],"was":"17ap0cvzsoedn","is":"d1f83iu9xv2v"}', 1798443532386753);


--
-- Data for Name: compat_troupe_account; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_account VALUES ('troupe_account/8869470343385326', 1, 20, 4294967297, 1, '{"Version":1,"ID":8869470343385326,"Name":"","Email":"","Created":"2026-12-28T07:38:44.878605168Z","Password":"","Links":null,"Characters":[{"Player":8869470343385326,"Realm":""}],"Devices":[{"ID":"NSU5ORJDSX67","Hash":"09b560041ea44b5703ce59f9205257d2e875c9c59c860d65dd8e252ce1af2074","Used":"2026-12-28T07:38:44.87861134Z"}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0}', 0, 0, 0);
INSERT INTO public.compat_troupe_account VALUES ('troupe_account/7985419893239350', 1, 28, 4294967300, 1, '{"Version":4,"ID":7985419893239350,"Name":"leaving","Email":"leaving@example.com","Created":"2026-12-28T07:38:45.081768404Z","Password":"$argon2id$v=19$m=19456,t=2,p=1$C56CILJMYAcqU3XGUSAGDw$7chVCDfAeqEAUUSH7WxbtwZpo/FrhhyaRM8gu0Qr1wM","Links":null,"Characters":[{"Player":7985419893239350,"Realm":""}],"Devices":[{"ID":"CGNEZVUZNUVI","Hash":"9ae5894592f6f499170a5e29cd43a55e30c02af38a7fc73566d1a30911545029","Used":"2026-12-28T07:38:45.081780566Z"},{"ID":"2XPR5MQU4AYL","Hash":"b97971a68fbe500234b56aa96eca710b051c9fa47e4cf734fdf00746e0295f0e","Used":"2026-12-28T07:38:45.330178291Z"},{"ID":"274PAY4LC6MQ","Hash":"373a41a76f63b7838499e8a125ab5f193a84f79b1660678d897a8bb99183a27b","Used":"2026-12-28T07:38:45.422503214Z"}],"Resets":null,"Ban":null,"Recheck":"2026-12-28T07:38:55.478878856Z","EraseAt":"2126-12-04T07:38:45.478878686Z","Erasing":false,"Due":1798443536,"Failed":false,"Erased":0}', 1798443536, 0, 0);
INSERT INTO public.compat_troupe_account VALUES ('troupe_account/6319832342522050', 1, 21, 4294967298, 1, '{"Version":2,"ID":6319832342522050,"Name":"password","Email":"password@example.com","Created":"2026-12-28T07:38:44.924951559Z","Password":"$argon2id$v=19$m=19456,t=2,p=1$ZFOSPqcxD7WdcpBSVlFyVA$Up7kh8LOBddTjn+RFdGlFCZusxMtVsHOreW/EkQWIK4","Links":null,"Characters":[{"Player":6319832342522050,"Realm":""}],"Devices":[{"ID":"5NLXJUH3WWMJ","Hash":"f12e8c70a451f532c2290a672b7af48c4f2a13e14c5d87a44991e29ed208c3ce","Used":"2026-12-28T07:38:44.924961638Z"},{"ID":"KUZMUZKSKP32","Hash":"3f1f04d36eaeae7b4c12317539a14a2fb2ef815d09a466aacbe67fa9b9ec272a","Used":"2026-12-28T07:38:45.164142522Z"}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0}', 0, 0, 0);
INSERT INTO public.compat_troupe_account VALUES ('troupe_account/7838514105240308', 1, 32, 4294967297, 1, '{"Version":1,"ID":7838514105240308,"Name":"","Email":"","Created":"2026-12-28T07:38:45.193082607Z","Password":"","Links":[{"Provider":"platform","Key":"9bfcf7791ca916e457a3d74175936b6e4178be900c4df94a8c0167f2d9cb5bf3"}],"Characters":[{"Player":7838514105240308,"Realm":""}],"Devices":[{"ID":"CDCJEDIUEGQJ","Hash":"769486052470860c833c2305762665988885958c5cca372be01a000a3eeae0d4","Used":"2026-12-28T07:38:45.193092776Z"}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0}', 0, 0, 0);
INSERT INTO public.compat_troupe_account VALUES ('troupe_account/8105233825044766', 1, 24, 4294967299, 1, '{"Version":3,"ID":8105233825044766,"Name":"banned","Email":"banned@example.com","Created":"2026-12-28T07:38:44.976905761Z","Password":"$argon2id$v=19$m=19456,t=2,p=1$eQcmjXV8rkoAcDEk6cFujg$kN8pvVpQiudQJYIP5OxzwVpgZpximDcHduhx3dlYovE","Links":null,"Characters":[{"Player":8105233825044766,"Realm":""}],"Devices":[{"ID":"IDIFMW2P2RZH","Hash":"269c29b170358698a4493f80244e8b6251faf80618e845d09c7594376857f09e","Used":"2026-12-28T07:38:44.976913957Z"},{"ID":"ZA662RFYVQ6C","Hash":"2404b7363b84661c860be1853c89d750a234028fcf5eab55709060a242dcd801","Used":"2026-12-28T07:38:45.264257764Z"}],"Resets":null,"Ban":{"Reason":"spam","Until":"0001-01-01T00:00:00Z"},"Recheck":"2026-12-28T07:38:55.363644782Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":1798443536,"Failed":false,"Erased":0}', 1798443536, 0, 0);


--
-- Data for Name: compat_troupe_account_claim; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_account_claim VALUES ('troupe_account_claim/@12d98ba7666bf62c7371f616d90489fb1775e9080044956d72daf49dca124149', 1, 22, 4294967297, 1, '{"Account":6319832342522050}');
INSERT INTO public.compat_troupe_account_claim VALUES ('troupe_account_claim/@51445bb013e7829ad91dc907cb6c1b5e04a82bc41f1f84009a94da8302338029', 1, 23, 4294967297, 1, '{"Account":6319832342522050}');
INSERT INTO public.compat_troupe_account_claim VALUES ('troupe_account_claim/@62ea1afe5561347d3b39b7a521a54df4e9bb8002b78609c2ed7538d1bd9fed6a', 1, 25, 4294967297, 1, '{"Account":8105233825044766}');
INSERT INTO public.compat_troupe_account_claim VALUES ('troupe_account_claim/@dd6718e1015fc384e5b876fd9d54a9b41a7b2ae5e775859c567166078546bd3a', 1, 26, 4294967297, 1, '{"Account":8105233825044766}');
INSERT INTO public.compat_troupe_account_claim VALUES ('troupe_account_claim/@2a9225109c044736cadef31a6ad92e94164a0dc02de21b85010999da4aefe135', 1, 29, 4294967297, 1, '{"Account":7985419893239350}');
INSERT INTO public.compat_troupe_account_claim VALUES ('troupe_account_claim/@d614b4841c67d002cf1d49bfa683505c5d9773e56e81c7d8efb10977748974cc', 1, 30, 4294967297, 1, '{"Account":7985419893239350}');
INSERT INTO public.compat_troupe_account_claim VALUES ('troupe_account_claim/@9bfcf7791ca916e457a3d74175936b6e4178be900c4df94a8c0167f2d9cb5bf3', 1, 33, 4294967297, 1, '{"Account":7838514105240308}');


--
-- Data for Name: compat_troupe_job; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_job VALUES ('job:outage', 1, 76, 4294967296, 1, '{"Name":"outage","Number":1798443529396,"Spec":{"Selection":{"Kind":"player","Document":"profile","Filters":[{"Path":"Realm","Op":1,"Value":"1","Shown":"Realm=1"}]},"Step":"Compensate","Args":"CPQD","Shown":"gold=500","Keys":null},"Digest":"8f5e0d9fe226b57dddd0b22e496b3a08ce2854db748f959fcd917e76603a7038","Listed":0,"By":"","Why":"","Started":"2026-12-28T07:38:49.396728743+00:00","Ended":"0001-01-01T00:00:00Z","Canceled":false,"Paused":"operator","Cursor":"2","Counted":true,"Scanned":false,"Pending":[{"Key":"2","Tries":0,"Due":0,"Retried":false}],"Failures":null,"Total":12,"Done":4,"Skipped":0,"InRow":0}', 'outage');


--
-- Data for Name: compat_troupe_job_list; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: compat_troupe_jobs; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_jobs VALUES ('troupe.jobs/0', 1, 76, 4294967296, 1, '{"Last":1798443529396,"Open":["outage"],"Recent":null,"Generation":1}');


--
-- Name: compat_gate_keys compat_gate_keys_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_gate_keys
    ADD CONSTRAINT compat_gate_keys_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_history_links compat_history_links_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_history_links
    ADD CONSTRAINT compat_history_links_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_history_status compat_history_status_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_history_status
    ADD CONSTRAINT compat_history_status_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_mailbox compat_mailbox_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_mailbox
    ADD CONSTRAINT compat_mailbox_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_mq compat_mq_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_mq
    ADD CONSTRAINT compat_mq_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_profile_history compat_profile_history_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_profile_history
    ADD CONSTRAINT compat_profile_history_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_profile compat_profile_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_profile
    ADD CONSTRAINT compat_profile_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_account_claim compat_troupe_account_claim_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_account_claim
    ADD CONSTRAINT compat_troupe_account_claim_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_account compat_troupe_account_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_account
    ADD CONSTRAINT compat_troupe_account_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_job_list compat_troupe_job_list_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_job_list
    ADD CONSTRAINT compat_troupe_job_list_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_job compat_troupe_job_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_job
    ADD CONSTRAINT compat_troupe_job_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_jobs compat_troupe_jobs_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_jobs
    ADD CONSTRAINT compat_troupe_jobs_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_history_links_ix_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_history_links_ix_time ON public.compat_history_links USING btree (ix_time, doc_key);


--
-- Name: compat_mailbox_ix_outbox_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_mailbox_ix_outbox_due ON public.compat_mailbox USING btree (ix_outbox_due, doc_key);


--
-- Name: compat_profile_history_ix_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_profile_history_ix_time ON public.compat_profile_history USING btree (ix_time, doc_key);


--
-- Name: compat_profile_ix_realm; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_profile_ix_realm ON public.compat_profile USING btree (ix_realm, doc_key);


--
-- Name: compat_troupe_account_ix_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_account_ix_due ON public.compat_troupe_account USING btree (ix_due, doc_key);


--
-- Name: compat_troupe_account_ix_erased; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_account_ix_erased ON public.compat_troupe_account USING btree (ix_erased, doc_key);


--
-- Name: compat_troupe_account_ix_failed; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_account_ix_failed ON public.compat_troupe_account USING btree (ix_failed, doc_key);


--
-- Name: compat_troupe_job_ix_name; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_job_ix_name ON public.compat_troupe_job USING btree (ix_name, doc_key);


--
-- PostgreSQL database dump complete
--



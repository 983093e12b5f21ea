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
    ix_copper bigint DEFAULT 0 NOT NULL,
    ix_outbox_due bigint DEFAULT 0 NOT NULL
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
-- Name: compat_troupe_account_search; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_account_search (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_account bigint DEFAULT 0 NOT NULL
);


--
-- Name: compat_troupe_audit; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_audit (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_user text DEFAULT ''::text NOT NULL COLLATE pg_catalog."C",
    ix_actor text DEFAULT ''::text NOT NULL COLLATE pg_catalog."C"
);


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
-- Data for Name: compat_gate_keys; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_gate_keys VALUES ('gate_keys/0', 1, 48, 4294967296, 1, '{"Secret":"JgLdXCkmXsT3VKbOS6NRSDujLGIR8BgK04tCbqicxKg="}');


--
-- Data for Name: compat_history_links; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_history_links VALUES ('n2:n1 14d663c418aab4de12', 0, 0, 0, 0, '{"node":"n1","session":4,"kinds":["gate_keys","history","mq","mq_partition","player","troupe_account","troupe_account_claim","troupe_account_throttle"],"from":"2026-12-29T11:28:58.844382808Z","until":"2026-12-29T11:29:00.681551478Z","ended":true,"types":{"profile":{"version":1,"omitted":["Mail","Outbox.Due","Outbox.Sent","Outbox.SentAt","Outbox.Last.Era","Outbox.Last.Seq","Outbox.In.Era","Outbox.In.Seq","Outbox.Partitions","Outbox.InPartition.Era","Outbox.InPartition.Seq","Outbox.Out","Outbox.Deleted","Outbox.Jobs.Floor","Outbox.Jobs.Done"]}}}', 1798543740681551);
INSERT INTO public.compat_history_links VALUES ('n2:n1 22bd663c418d2900712', 0, 0, 0, 0, '{"node":"n1","session":43,"kinds":["gate_keys","history","mq","mq_partition","player","troupe_account","troupe_account_claim","troupe_account_throttle"],"from":"2026-12-29T11:29:01.456391825Z","until":"2026-12-29T11:29:02.597956833Z","ended":true,"types":{"profile":{"version":1,"omitted":["Mail","Outbox.Due","Outbox.Sent","Outbox.SentAt","Outbox.Last.Era","Outbox.Last.Seq","Outbox.In.Era","Outbox.In.Seq","Outbox.Partitions","Outbox.InPartition.Era","Outbox.InPartition.Seq","Outbox.Out","Outbox.Deleted","Outbox.Jobs.Floor","Outbox.Jobs.Done"]}}}', 1798543742597956);


--
-- Data for Name: compat_history_status; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_history_status VALUES ('history/0', 1, 52, 4294967298, 1, '{"Seen":"2026-12-29T11:29:01.47191938Z","Paused":false,"SharedClock":true,"Horizon":"0001-01-01T00:00:00Z","Began":{"profile":"2026-12-29T11:28:58.807184333Z"},"Days":[{"Date":"2026-12-29","Entries":0,"Bytes":0}],"Counted":"2026-12-29T11:28:01.471920629Z"}');


--
-- Data for Name: compat_mq; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_mq VALUES ('mq/0', 1, 52, 4294967298, 1, '{"Era":1798543738968057,"Floor":8,"Read":8,"ReadAt":1798543742544159512,"Late":[{"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Next":6}],"Layout":{"Cluster":1,"Servers":["n1"],"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq/0/paused', 1, 52, 4294967298, 1, '{"Era":1798543738968057,"Floor":0,"Read":8,"ReadAt":1798543742538588000,"Late":null,"Layout":{"Cluster":0,"Servers":null,"From":""}}');


--
-- Data for Name: compat_profile; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_profile VALUES ('player/5', 1, 28, 4294967297, 1, '{"Copper":0,"Mail":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798543738968057,"Seq":3},"Out":null,"Deleted":false}}', 0, 0);
INSERT INTO public.compat_profile VALUES ('player/5956138088260788', 1, 35, 4294967297, 1, '{"Copper":11,"Mail":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 11, 0);
INSERT INTO public.compat_profile VALUES ('player/6708770386847846', 1, 36, 4294967297, 1, '{"Copper":12,"Mail":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 12, 0);
INSERT INTO public.compat_profile VALUES ('player/2', 1, 57, 4294967296, 1, '{"Copper":0,"Mail":["processed"],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798543738968057,"Seq":2},"Out":null,"Deleted":false}}', 0, 0);
INSERT INTO public.compat_profile VALUES ('player/1', 1, 55, 4294967300, 1, '{"Copper":500,"Mail":null,"Outbox":{"Due":1798543745538588,"Sent":5,"SentAt":1798543742542112,"Last":{"Era":1798543738968057,"Seq":6},"In":{"Era":0,"Seq":0},"Out":[{"Number":4,"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Method":"Receive","Args":"ChRpbiBzdHJlYW0gYW5kIG91dGJveA==","At":1798543742538588,"Trace":""},{"Number":5,"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Method":"Receive","Args":"CglpbiBvdXRib3g=","At":1798543742542112,"Trace":""}],"Deleted":false}}', 500, 1798543745538588);
INSERT INTO public.compat_profile VALUES ('player/3', 1, 58, 4294967299, 1, '{"Copper":0,"Mail":null,"Outbox":{"Due":1798543752578951,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":[{"Number":0,"To":{"Kind":"player","Node":"","ID":4,"Name":""},"Method":"Receive","Args":"ChRkdWUgaW4gdGhlIHllYXIgMjIwMA==","At":7258118400000000,"Trace":""},{"Number":0,"To":{"Kind":"player","Node":"","ID":4,"Name":""},"Method":"Receive","Args":"CglvdmVyZHVlIDI=","At":1798543752579951,"Trace":""},{"Number":0,"To":{"Kind":"player","Node":"","ID":4,"Name":""},"Method":"Receive","Args":"CglvdmVyZHVlIDE=","At":1798543752578951,"Trace":""}],"Deleted":false}}', 0, 1798543752578951);


--
-- Data for Name: compat_profile_history; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_profile_history VALUES ('23:player/5956138088260788 11.223.11.11', 1, 35, 4294967297, 1, '{"time":"2026-12-29T11:29:00.524073Z","cause":"handler","handler":"Earn","changes":[{"path":"Copper","before":0,"after":11}],"was":"0","is":"36nye2nuz12ir"}', 1798543740524073);
INSERT INTO public.compat_profile_history VALUES ('23:player/6708770386847846 11.224.11.11', 1, 36, 4294967297, 1, '{"time":"2026-12-29T11:29:00.537153Z","cause":"handler","handler":"Earn","changes":[{"path":"Copper","before":0,"after":12}],"was":"0","is":"jupj7kh6a3wo"}', 1798543740537153);
INSERT INTO public.compat_profile_history VALUES ('8:player/1 11.217.11.11', 1, 23, 4294967300, 1, '{"time":"2026-12-29T11:29:00.670268Z","cause":"handler","handler":"Earn","changes":[{"path":"Copper","before":0,"after":500}],"action":"000663c418c68553258399ad5783b50c","was":"0","is":"3l4xmitp4gr2j"}', 1798543740670268);


--
-- Data for Name: compat_troupe_account; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_account VALUES ('troupe_account/5956138088260788', 1, 29, 4294967297, 1, '{"Version":1,"ID":5956138088260788,"Name":"","Email":"","Created":"2026-12-29T11:29:00.0372037Z","Password":"","Links":null,"Characters":[{"Player":5956138088260788,"Realm":"","Key":""}],"Devices":[{"ID":"VNWXCYEVIW2G","Hash":"573e6de7ec17b5b91f5095a4aa5e1ee07f583645b85d574b2345422f8756e557","Used":"2026-12-29T11:29:00.037206517Z","Provider":"","Email":"","ByOperator":false}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);
INSERT INTO public.compat_troupe_account VALUES ('troupe_account/8411307005867038', 1, 32, 4294967297, 1, '{"Version":1,"ID":8411307005867038,"Name":"月光骑士","Email":"","Created":"2026-12-29T11:29:00.446313766Z","Password":"$argon2id$v=19$m=19456,t=2,p=1$tyVJARnNa1zzMKRuOiS9VQ$l/BOd5UjEcc3WPmDUuRsxGf66tt1Nun3ry/8jS3utVQ","Links":null,"Characters":[{"Player":8411307005867038,"Realm":"","Key":""}],"Devices":[{"ID":"XOKGHEOTQP6F","Hash":"ef7f1a59b3dc8f4f28cc11c69aa7e46ad19ebebc137bffde2bcee6fe0b8637b2","Used":"2026-12-29T11:29:00.446332114Z","Provider":"","Email":"","ByOperator":false}],"Resets":[{"ID":"IOBRQ75OIYJO","Hash":"5e297ae21085493479237feb9a8ccfcda953f1c3cf6dde1142c308df2982d3eb","Used":"2026-12-29T11:29:00.446317612Z","Provider":"","Email":"luna@example.com","ByOperator":false}],"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);
INSERT INTO public.compat_troupe_account VALUES ('troupe_account/6708770386847846', 1, 30, 4294967298, 1, '{"Version":2,"ID":6708770386847846,"Name":"DarkKnight","Email":"bruce@example.com","Created":"2026-12-29T11:29:00.279093892Z","Password":"$argon2id$v=19$m=19456,t=2,p=1$ybNOUEqmiv9/YEjoIXchug$RBxpG5RZxsMbGQynvapZauPbPEZtquyq+G4nijdG25I","Links":null,"Characters":[{"Player":6708770386847846,"Realm":"","Key":""}],"Devices":[{"ID":"JS5T4YLYBXVD","Hash":"a0c5d07b13bf91886f44525bcb90c4eb587bca7dab077b6cc70c73e39c02cca9","Used":"2026-12-29T11:29:00.279114822Z","Provider":"","Email":"","ByOperator":false}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"77406fe77e8dc75460e61ffb2128b373e652faca3f08bc32fd1d357d844970a8","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);


--
-- Data for Name: compat_troupe_account_claim; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_account_claim VALUES ('troupe_account_claim/@498ba85ee54f7e8fd247fa091ddf592696cb1add0d0bd3d684be3816024dd7b7', 1, 31, 4294967297, 1, '{"Account":6708770386847846}');
INSERT INTO public.compat_troupe_account_claim VALUES ('troupe_account_claim/@3cdd785803592de6ee9a0b168ea85cf54b9a067bf8b2619cddda4688327a98dd', 1, 33, 4294967297, 1, '{"Account":8411307005867038}');
INSERT INTO public.compat_troupe_account_claim VALUES ('troupe_account_claim/@77406fe77e8dc75460e61ffb2128b373e652faca3f08bc32fd1d357d844970a8', 1, 34, 4294967297, 1, '{"Account":6708770386847846}');


--
-- Data for Name: compat_troupe_account_search; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_account_search VALUES ('0bruce@example.com 6708770386847846', 0, 0, 0, 0, '{}', 6708770386847846);
INSERT INTO public.compat_troupe_account_search VALUES ('0darkknight 6708770386847846', 0, 0, 0, 0, '{}', 6708770386847846);
INSERT INTO public.compat_troupe_account_search VALUES ('1arkknight 6708770386847846', 0, 0, 0, 0, '{}', 6708770386847846);
INSERT INTO public.compat_troupe_account_search VALUES ('1ght 6708770386847846', 0, 0, 0, 0, '{}', 6708770386847846);
INSERT INTO public.compat_troupe_account_search VALUES ('1ight 6708770386847846', 0, 0, 0, 0, '{}', 6708770386847846);
INSERT INTO public.compat_troupe_account_search VALUES ('1kknight 6708770386847846', 0, 0, 0, 0, '{}', 6708770386847846);
INSERT INTO public.compat_troupe_account_search VALUES ('1knight 6708770386847846', 0, 0, 0, 0, '{}', 6708770386847846);
INSERT INTO public.compat_troupe_account_search VALUES ('1night 6708770386847846', 0, 0, 0, 0, '{}', 6708770386847846);
INSERT INTO public.compat_troupe_account_search VALUES ('1rkknight 6708770386847846', 0, 0, 0, 0, '{}', 6708770386847846);
INSERT INTO public.compat_troupe_account_search VALUES ('0luna@example.com 8411307005867038', 0, 0, 0, 0, '{}', 8411307005867038);
INSERT INTO public.compat_troupe_account_search VALUES ('0月光骑士 8411307005867038', 0, 0, 0, 0, '{}', 8411307005867038);
INSERT INTO public.compat_troupe_account_search VALUES ('1光骑士 8411307005867038', 0, 0, 0, 0, '{}', 8411307005867038);
INSERT INTO public.compat_troupe_account_search VALUES ('1士 8411307005867038', 0, 0, 0, 0, '{}', 8411307005867038);
INSERT INTO public.compat_troupe_account_search VALUES ('1骑士 8411307005867038', 0, 0, 0, 0, '{}', 8411307005867038);


--
-- Data for Name: compat_troupe_audit; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_audit VALUES ('000663c418c4a50dc14726a0989e1752', 0, 0, 8589934593, 1, '{"id":"000663c418c4a50dc14726a0989e1752","at":"2026-12-29T11:29:00.544269731Z","node":"n1","user":"local","do":"call","actor":"player/1","method":"Earn","why":"typo","done":true,"failed":true,"detail":"(not recorded)","outcome":"call player/1.Earn: troupe: bad arguments: Earn: argument 1: want int64, got \"5oo\"; write a whole number from -9223372036854775808 to 9223372036854775807, without separators"}', '25bf8e1a2393f1108d37029b', 'd2598bf4cd3f9ed075ce648c');
INSERT INTO public.compat_troupe_audit VALUES ('000663c418c68553258399ad5783b50c', 0, 0, 8589934593, 1, '{"id":"000663c418c68553258399ad5783b50c","at":"2026-12-29T11:29:00.667219941Z","node":"n1","user":"local","do":"call","actor":"player/1","method":"Earn","why":"lost in the outage 补偿","done":true,"detail":"500","outcome":"null"}', '25bf8e1a2393f1108d37029b', 'd2598bf4cd3f9ed075ce648c');


--
-- Data for Name: compat_troupe_clock; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_clock VALUES ('reference', 0, 0, 8589934593, 1, '{"time":"2026-01-01T00:00:00Z","revision":1}');


--
-- Data for Name: compat_troupe_cluster; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_cluster VALUES ('troupe:cluster', 0, 0, 12884901889, 1, '{"name":"world","id":"2aa6fb81d975e28d","generation":1,"node":"n1","heartbeat":"0b9224cd5f8f4417","index":54}');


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
-- Name: compat_troupe_account_search compat_troupe_account_search_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_account_search
    ADD CONSTRAINT compat_troupe_account_search_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_audit compat_troupe_audit_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_audit
    ADD CONSTRAINT compat_troupe_audit_pkey PRIMARY KEY (doc_key);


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
-- Name: compat_history_links_ix_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_history_links_ix_time ON public.compat_history_links USING btree (ix_time, doc_key);


--
-- Name: compat_profile_history_ix_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_profile_history_ix_time ON public.compat_profile_history USING btree (ix_time, doc_key);


--
-- Name: compat_profile_ix_copper; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_profile_ix_copper ON public.compat_profile USING btree (ix_copper, doc_key);


--
-- Name: compat_profile_ix_outbox_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_profile_ix_outbox_due ON public.compat_profile USING btree (ix_outbox_due, doc_key);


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
-- Name: compat_troupe_account_search_ix_account; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_account_search_ix_account ON public.compat_troupe_account_search USING btree (ix_account, doc_key);


--
-- Name: compat_troupe_audit_ix_actor; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_audit_ix_actor ON public.compat_troupe_audit USING btree (ix_actor, doc_key);


--
-- Name: compat_troupe_audit_ix_user; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_audit_ix_user ON public.compat_troupe_audit USING btree (ix_user, doc_key);


--
-- PostgreSQL database dump complete
--



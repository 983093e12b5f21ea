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
-- Name: doc_gate_keys; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.doc_gate_keys (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: doc_history_links; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.doc_history_links (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_time bigint DEFAULT 0 NOT NULL
);


--
-- Name: doc_history_status; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.doc_history_status (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: doc_mq; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.doc_mq (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: doc_profile; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.doc_profile (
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
-- Name: doc_profile_history; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.doc_profile_history (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_time bigint DEFAULT 0 NOT NULL
);


--
-- Name: doc_troupe_account; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.doc_troupe_account (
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
-- Name: doc_troupe_account_claim; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.doc_troupe_account_claim (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: doc_troupe_account_search; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.doc_troupe_account_search (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_account bigint DEFAULT 0 NOT NULL
);


--
-- Name: doc_troupe_audit; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.doc_troupe_audit (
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
-- Name: doc_troupe_clock; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.doc_troupe_clock (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: doc_troupe_cluster; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.doc_troupe_cluster (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Data for Name: doc_gate_keys; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.doc_gate_keys VALUES ('gate_keys/0', 0, 0, 8645914448, 0, NULL);


--
-- Data for Name: doc_history_links; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.doc_history_links VALUES ('n4:node 10d663c413199a3f12', 0, 0, 0, 0, '{"node":"node","from":"2026-12-29T11:27:25.448767826Z","until":"2026-12-29T11:27:26.28216696Z","ended":true,"types":{"profile":{"version":1,"omitted":["Mail","Outbox.Due","Outbox.Sent","Outbox.SentAt","Outbox.Last.Era","Outbox.Last.Seq","Outbox.In.Era","Outbox.In.Seq","Outbox.Partitions","Outbox.InPartition.Era","Outbox.InPartition.Seq","Outbox.Out","Outbox.Deleted","Outbox.Jobs.Floor","Outbox.Jobs.Done"]}}}', 1798543646282166);
INSERT INTO public.doc_history_links VALUES ('n4:node 10d663c4132915c112', 0, 0, 0, 0, '{"node":"node","from":"2026-12-29T11:27:26.463425956Z","until":"2026-12-29T11:27:27.201847763Z","ended":true,"types":{"profile":{"version":1,"omitted":["Mail","Outbox.Due","Outbox.Sent","Outbox.SentAt","Outbox.Last.Era","Outbox.Last.Seq","Outbox.In.Era","Outbox.In.Seq","Outbox.Partitions","Outbox.InPartition.Era","Outbox.InPartition.Seq","Outbox.Out","Outbox.Deleted","Outbox.Jobs.Floor","Outbox.Jobs.Done"]}}}', 1798543647201847);


--
-- Data for Name: doc_history_status; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.doc_history_status VALUES ('history/0', 0, 0, 9221177106, 1, '{"Seen":"2026-12-29T11:27:26.421366327Z","Paused":false,"SharedClock":true,"Horizon":"0001-01-01T00:00:00Z","Began":{"profile":"2026-12-29T11:27:25.392029329Z"},"Days":[{"Date":"2026-12-29","Entries":0,"Bytes":0}],"Counted":"2026-12-29T11:26:26.421367826Z"}');


--
-- Data for Name: doc_mq; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.doc_mq VALUES ('mq/0', 0, 0, 8965749546, 1, '{"Era":1798543645329781,"Floor":8,"Read":8,"ReadAt":1798543647140280015,"Late":[{"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Next":7}],"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.doc_mq VALUES ('mq/0/paused', 0, 0, 8862099887, 1, '{"Era":1798543645329781,"Floor":0,"Read":8,"ReadAt":1798543647127325000,"Late":null,"Layout":{"Cluster":0,"Servers":null,"From":""}}');


--
-- Data for Name: doc_profile; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.doc_profile VALUES ('player/5', 0, 0, 4294967297, 1, '{"Copper":0,"Mail":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798543645329781,"Seq":4},"Out":null,"Deleted":false}}', 0, 0);
INSERT INTO public.doc_profile VALUES ('player/8803047116787238', 0, 0, 4294967297, 1, '{"Copper":11,"Mail":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 11, 0);
INSERT INTO public.doc_profile VALUES ('player/6283554248237458', 0, 0, 4294967297, 1, '{"Copper":12,"Mail":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 12, 0);
INSERT INTO public.doc_profile VALUES ('player/2', 0, 0, 8849793362, 1, '{"Copper":0,"Mail":["processed"],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798543645329781,"Seq":3},"Out":null,"Deleted":false}}', 0, 0);
INSERT INTO public.doc_profile VALUES ('player/1', 0, 0, 8962600031, 1, '{"Copper":500,"Mail":null,"Outbox":{"Due":1798543650127325,"Sent":5,"SentAt":1798543647131698,"Last":{"Era":1798543645329781,"Seq":7},"In":{"Era":0,"Seq":0},"Out":[{"Number":4,"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Method":"Receive","Args":"ChRpbiBzdHJlYW0gYW5kIG91dGJveA==","At":1798543647127325,"Trace":""},{"Number":5,"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Method":"Receive","Args":"CglpbiBvdXRib3g=","At":1798543647131698,"Trace":""}],"Deleted":false}}', 500, 1798543650127325);
INSERT INTO public.doc_profile VALUES ('player/3', 0, 0, 4294967299, 1, '{"Copper":0,"Mail":null,"Outbox":{"Due":1798543657190671,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":[{"Number":0,"To":{"Kind":"player","Node":"","ID":4,"Name":""},"Method":"Receive","Args":"ChRkdWUgaW4gdGhlIHllYXIgMjIwMA==","At":7258118400000000,"Trace":""},{"Number":0,"To":{"Kind":"player","Node":"","ID":4,"Name":""},"Method":"Receive","Args":"CglvdmVyZHVlIDI=","At":1798543657191671,"Trace":""},{"Number":0,"To":{"Kind":"player","Node":"","ID":4,"Name":""},"Method":"Receive","Args":"CglvdmVyZHVlIDE=","At":1798543657190671,"Trace":""}],"Deleted":false}}', 0, 1798543657190671);


--
-- Data for Name: doc_profile_history; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.doc_profile_history VALUES ('23:player/8803047116787238 10.10.11.11', 0, 0, 4294967297, 1, '{"time":"2026-12-29T11:27:25.864363Z","cause":"handler","handler":"Earn","changes":[{"path":"Copper","before":0,"after":11}],"was":"0","is":"36nye2nuz12ir"}', 1798543645864363);
INSERT INTO public.doc_profile_history VALUES ('23:player/6283554248237458 10.10.11.11', 0, 0, 4294967297, 1, '{"time":"2026-12-29T11:27:25.876068Z","cause":"handler","handler":"Earn","changes":[{"path":"Copper","before":0,"after":12}],"was":"0","is":"jupj7kh6a3wo"}', 1798543645876068);
INSERT INTO public.doc_profile_history VALUES ('8:player/1 10.10.11.11', 0, 0, 4294967300, 1, '{"time":"2026-12-29T11:27:26.276952Z","cause":"handler","handler":"Earn","changes":[{"path":"Copper","before":0,"after":500}],"action":"000663c41326188502ed5dd8e7c43ad4","was":"0","is":"3l4xmitp4gr2j"}', 1798543646276952);


--
-- Data for Name: doc_troupe_account; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.doc_troupe_account VALUES ('troupe_account/8803047116787238', 0, 0, 4294967297, 1, '{"Version":1,"ID":8803047116787238,"Name":"","Email":"","Created":"2026-12-29T11:27:25.494452437Z","Password":"","Links":null,"Characters":[{"Player":8803047116787238,"Realm":"","Key":""}],"Devices":[{"ID":"B6SMIFJV4G4G","Hash":"94b274c04b5a482042c474d326859ca7ac3337fcd3dbab0dba158eb4de64eba7","Used":"2026-12-29T11:27:25.494454822Z","Provider":"","Email":"","ByOperator":false}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);
INSERT INTO public.doc_troupe_account VALUES ('troupe_account/8564602231162692', 0, 0, 4294967297, 1, '{"Version":1,"ID":8564602231162692,"Name":"月光骑士","Email":"","Created":"2026-12-29T11:27:25.833155261Z","Password":"$argon2id$v=19$m=19456,t=2,p=1$G1P/UCl/ps8xTR8g2d22Xg$5uGJ5hVpmcPGCuM8lDpFz3lu6UJ+EEwXO/FrfpEyq8c","Links":null,"Characters":[{"Player":8564602231162692,"Realm":"","Key":""}],"Devices":[{"ID":"ELBRR545ZWI6","Hash":"3d9d24f5c6fce9dda314e799a98605a49be6c21f0af508ccb5638ab54f1ce3c3","Used":"2026-12-29T11:27:25.833172554Z","Provider":"","Email":"","ByOperator":false}],"Resets":[{"ID":"MT4AV4AFWBQI","Hash":"c8f0e1f4b7e797f4561151072d610ec9a2c46d94120db97f006b7673b5051abf","Used":"2026-12-29T11:27:25.833158132Z","Provider":"","Email":"luna@example.com","ByOperator":false}],"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);
INSERT INTO public.doc_troupe_account VALUES ('troupe_account/6283554248237458', 0, 0, 4294967298, 1, '{"Version":2,"ID":6283554248237458,"Name":"DarkKnight","Email":"bruce@example.com","Created":"2026-12-29T11:27:25.645038066Z","Password":"$argon2id$v=19$m=19456,t=2,p=1$19CDDTVY2edJBujy0rQIOg$6nD0jYLBkK5eQ2rJVm95oYxYb5eaZM0SPYzDDSq8iyk","Links":null,"Characters":[{"Player":6283554248237458,"Realm":"","Key":""}],"Devices":[{"ID":"NGEP6HVKQOM2","Hash":"24525426be4884c09683d009689a94a6a3a184ad1c231a8f93ada151cc5f18cc","Used":"2026-12-29T11:27:25.645054449Z","Provider":"","Email":"","ByOperator":false}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"77406fe77e8dc75460e61ffb2128b373e652faca3f08bc32fd1d357d844970a8","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);


--
-- Data for Name: doc_troupe_account_claim; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.doc_troupe_account_claim VALUES ('troupe_account_claim/@498ba85ee54f7e8fd247fa091ddf592696cb1add0d0bd3d684be3816024dd7b7', 0, 0, 4294967297, 1, '{"Account":6283554248237458}');
INSERT INTO public.doc_troupe_account_claim VALUES ('troupe_account_claim/@3cdd785803592de6ee9a0b168ea85cf54b9a067bf8b2619cddda4688327a98dd', 0, 0, 4294967297, 1, '{"Account":8564602231162692}');
INSERT INTO public.doc_troupe_account_claim VALUES ('troupe_account_claim/@77406fe77e8dc75460e61ffb2128b373e652faca3f08bc32fd1d357d844970a8', 0, 0, 4294967297, 1, '{"Account":6283554248237458}');


--
-- Data for Name: doc_troupe_account_search; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.doc_troupe_account_search VALUES ('0bruce@example.com 6283554248237458', 0, 0, 0, 0, '{}', 6283554248237458);
INSERT INTO public.doc_troupe_account_search VALUES ('0darkknight 6283554248237458', 0, 0, 0, 0, '{}', 6283554248237458);
INSERT INTO public.doc_troupe_account_search VALUES ('1arkknight 6283554248237458', 0, 0, 0, 0, '{}', 6283554248237458);
INSERT INTO public.doc_troupe_account_search VALUES ('1ght 6283554248237458', 0, 0, 0, 0, '{}', 6283554248237458);
INSERT INTO public.doc_troupe_account_search VALUES ('1ight 6283554248237458', 0, 0, 0, 0, '{}', 6283554248237458);
INSERT INTO public.doc_troupe_account_search VALUES ('1kknight 6283554248237458', 0, 0, 0, 0, '{}', 6283554248237458);
INSERT INTO public.doc_troupe_account_search VALUES ('1knight 6283554248237458', 0, 0, 0, 0, '{}', 6283554248237458);
INSERT INTO public.doc_troupe_account_search VALUES ('1night 6283554248237458', 0, 0, 0, 0, '{}', 6283554248237458);
INSERT INTO public.doc_troupe_account_search VALUES ('1rkknight 6283554248237458', 0, 0, 0, 0, '{}', 6283554248237458);
INSERT INTO public.doc_troupe_account_search VALUES ('0luna@example.com 8564602231162692', 0, 0, 0, 0, '{}', 8564602231162692);
INSERT INTO public.doc_troupe_account_search VALUES ('0月光骑士 8564602231162692', 0, 0, 0, 0, '{}', 8564602231162692);
INSERT INTO public.doc_troupe_account_search VALUES ('1光骑士 8564602231162692', 0, 0, 0, 0, '{}', 8564602231162692);
INSERT INTO public.doc_troupe_account_search VALUES ('1士 8564602231162692', 0, 0, 0, 0, '{}', 8564602231162692);
INSERT INTO public.doc_troupe_account_search VALUES ('1骑士 8564602231162692', 0, 0, 0, 0, '{}', 8564602231162692);


--
-- Data for Name: doc_troupe_audit; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.doc_troupe_audit VALUES ('000663c41320326693f61b170eb78368', 0, 0, 8589934593, 1, '{"id":"000663c41320326693f61b170eb78368","at":"2026-12-29T11:27:25.88093439Z","node":"node","user":"local","do":"call","actor":"player/1","method":"Earn","why":"typo","done":true,"failed":true,"detail":"(not recorded)","outcome":"call player/1.Earn: troupe: bad arguments: Earn: argument 1: want int64, got \"5oo\"; write a whole number from -9223372036854775808 to 9223372036854775807, without separators"}', '25bf8e1a2393f1108d37029b', 'd2598bf4cd3f9ed075ce648c');
INSERT INTO public.doc_troupe_audit VALUES ('000663c41326188502ed5dd8e7c43ad4', 0, 0, 8589934593, 1, '{"id":"000663c41326188502ed5dd8e7c43ad4","at":"2026-12-29T11:27:26.267525924Z","node":"node","user":"local","do":"call","actor":"player/1","method":"Earn","why":"lost in the outage 补偿","done":true,"detail":"500","outcome":"null"}', '25bf8e1a2393f1108d37029b', 'd2598bf4cd3f9ed075ce648c');


--
-- Data for Name: doc_troupe_clock; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.doc_troupe_clock VALUES ('reference', 0, 0, 4294967297, 1, '{"time":"2026-12-29T11:27:25.418216095Z","revision":0}');


--
-- Data for Name: doc_troupe_cluster; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Name: doc_gate_keys doc_gate_keys_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.doc_gate_keys
    ADD CONSTRAINT doc_gate_keys_pkey PRIMARY KEY (doc_key);


--
-- Name: doc_history_links doc_history_links_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.doc_history_links
    ADD CONSTRAINT doc_history_links_pkey PRIMARY KEY (doc_key);


--
-- Name: doc_history_status doc_history_status_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.doc_history_status
    ADD CONSTRAINT doc_history_status_pkey PRIMARY KEY (doc_key);


--
-- Name: doc_mq doc_mq_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.doc_mq
    ADD CONSTRAINT doc_mq_pkey PRIMARY KEY (doc_key);


--
-- Name: doc_profile_history doc_profile_history_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.doc_profile_history
    ADD CONSTRAINT doc_profile_history_pkey PRIMARY KEY (doc_key);


--
-- Name: doc_profile doc_profile_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.doc_profile
    ADD CONSTRAINT doc_profile_pkey PRIMARY KEY (doc_key);


--
-- Name: doc_troupe_account_claim doc_troupe_account_claim_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.doc_troupe_account_claim
    ADD CONSTRAINT doc_troupe_account_claim_pkey PRIMARY KEY (doc_key);


--
-- Name: doc_troupe_account doc_troupe_account_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.doc_troupe_account
    ADD CONSTRAINT doc_troupe_account_pkey PRIMARY KEY (doc_key);


--
-- Name: doc_troupe_account_search doc_troupe_account_search_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.doc_troupe_account_search
    ADD CONSTRAINT doc_troupe_account_search_pkey PRIMARY KEY (doc_key);


--
-- Name: doc_troupe_audit doc_troupe_audit_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.doc_troupe_audit
    ADD CONSTRAINT doc_troupe_audit_pkey PRIMARY KEY (doc_key);


--
-- Name: doc_troupe_clock doc_troupe_clock_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.doc_troupe_clock
    ADD CONSTRAINT doc_troupe_clock_pkey PRIMARY KEY (doc_key);


--
-- Name: doc_troupe_cluster doc_troupe_cluster_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.doc_troupe_cluster
    ADD CONSTRAINT doc_troupe_cluster_pkey PRIMARY KEY (doc_key);


--
-- Name: doc_history_links_ix_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX doc_history_links_ix_time ON public.doc_history_links USING btree (ix_time, doc_key);


--
-- Name: doc_profile_history_ix_time; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX doc_profile_history_ix_time ON public.doc_profile_history USING btree (ix_time, doc_key);


--
-- Name: doc_profile_ix_copper; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX doc_profile_ix_copper ON public.doc_profile USING btree (ix_copper, doc_key);


--
-- Name: doc_profile_ix_outbox_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX doc_profile_ix_outbox_due ON public.doc_profile USING btree (ix_outbox_due, doc_key);


--
-- Name: doc_troupe_account_ix_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX doc_troupe_account_ix_due ON public.doc_troupe_account USING btree (ix_due, doc_key);


--
-- Name: doc_troupe_account_ix_erased; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX doc_troupe_account_ix_erased ON public.doc_troupe_account USING btree (ix_erased, doc_key);


--
-- Name: doc_troupe_account_ix_failed; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX doc_troupe_account_ix_failed ON public.doc_troupe_account USING btree (ix_failed, doc_key);


--
-- Name: doc_troupe_account_search_ix_account; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX doc_troupe_account_search_ix_account ON public.doc_troupe_account_search USING btree (ix_account, doc_key);


--
-- Name: doc_troupe_audit_ix_actor; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX doc_troupe_audit_ix_actor ON public.doc_troupe_audit USING btree (ix_actor, doc_key);


--
-- Name: doc_troupe_audit_ix_user; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX doc_troupe_audit_ix_user ON public.doc_troupe_audit USING btree (ix_user, doc_key);


--
-- PostgreSQL database dump complete
--



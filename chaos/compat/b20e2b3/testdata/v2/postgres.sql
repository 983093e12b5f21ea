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
-- Name: compat_account; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_account (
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
-- Name: compat_rollout; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_rollout (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_set text DEFAULT ''::text NOT NULL COLLATE pg_catalog."C"
);


--
-- Name: compat_rollout_part; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_rollout_part (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_of text DEFAULT ''::text NOT NULL COLLATE pg_catalog."C"
);


--
-- Data for Name: compat_account; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_account VALUES ('player/1', 1, 48, 4294967297, 1, '{"Gold":0,"Bag":{"acknowledged":1,"pending 1":1,"pending 2":1,"probe":5},"Notes":null,"Gifts":null,"Quests":null,"Outbox":{"Due":1798269461087849,"Sent":13,"SentAt":1798269458087849,"Last":{"Era":1798269454133737,"Seq":16},"In":{"Era":0,"Seq":0},"Out":[{"Number":13,"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Method":"Receive","Args":"ChcKCHNlbmRlciAxEglpbiBvdXRib3gYCQ==","At":1798269458087849}],"Deleted":false}}', 1798269461087849);
INSERT INTO public.compat_account VALUES ('player/4', 1, 18, 4294967297, 1, '{"Gold":0,"Bag":null,"Notes":null,"Gifts":null,"Quests":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798269454133737,"Seq":9},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_account VALUES ('player/7', 1, 19, 4294967299, 1, '{"Gold":0,"Bag":null,"Notes":["hunt started"],"Gifts":null,"Quests":[{"Chart":"hunt","Version":"704c2e0a","Boxes":"$bonus:z3i3y0h9tfcw root:s:both(both:a:boar,(wolf:o:2:1eiejfmjg))","Seed":5532388128906739312,"Acts":1}],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_account VALUES ('player/2', 1, 35, 4294967296, 1, '{"Gold":9,"Bag":null,"Notes":null,"Gifts":[{"From":"sender 1","Text":"processed","Gold":9}],"Quests":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798269454133737,"Seq":8},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_account VALUES ('player/8', 1, 49, 4294967297, 1, '{"Gold":0,"Bag":null,"Notes":null,"Gifts":null,"Quests":[{"Chart":"nap","Version":"a21bc12d","Boxes":"root:s:doze(doze:w:my437lxc)","Seed":1294120173309652190,"Acts":0}],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_account VALUES ('player/5', 1, 36, 4294967300, 1, '{"Gold":0,"Bag":{"in outbox":1},"Notes":null,"Gifts":null,"Quests":null,"Outbox":{"Due":1798269459893052,"Sent":4,"SentAt":1798269456902528,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":[{"Number":1,"To":{"Kind":"player","Node":"","ID":3,"Name":""},"Method":"Receive","Args":"Ci0KCHNlbmRlciA1Eh9wcm9jZXNzZWQsIGluIHN0cmVhbSBhbmQgb3V0Ym94GB8=","At":1798269456893052},{"Number":2,"To":{"Kind":"player","Node":"","ID":3,"Name":""},"Method":"Receive","Args":"CiIKCHNlbmRlciA1EhRpbiBzdHJlYW0gYW5kIG91dGJveBgU","At":1798269456895839},{"Number":3,"To":{"Kind":"player","Node":"","ID":3,"Name":""},"Method":"Receive","Args":"ChcKCHNlbmRlciA1EglpbiBvdXRib3gYCQ==","At":1798269456900080},{"Number":4,"To":{"Kind":"","Node":"","ID":0,"Name":""},"Method":"purchase","Args":"eyJCdXllciI6NSwiSXRlbSI6ImluIG91dGJveCJ9","At":1798269456902528}],"Deleted":false}}', 1798269459893052);
INSERT INTO public.compat_account VALUES ('player/3', 1, 45, 4294967297, 1, '{"Gold":31,"Bag":null,"Notes":null,"Gifts":[{"From":"sender 5","Text":"processed, in stream and outbox","Gold":31}],"Quests":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798269454133737,"Seq":19},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_account VALUES ('player/6', 1, 50, 4294967299, 1, '{"Gold":0,"Bag":null,"Notes":null,"Gifts":null,"Quests":null,"Outbox":{"Due":1798269468092844,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":[{"Number":0,"To":{"Kind":"player","Node":"","ID":4,"Name":""},"Method":"Receive","Args":"CiIKCHNlbmRlciA2EhRkdWUgaW4gdGhlIHllYXIgMjIwMBgU","At":7258118400000000},{"Number":0,"To":{"Kind":"player","Node":"","ID":4,"Name":""},"Method":"Receive","Args":"ChcKCHNlbmRlciA2EglvdmVyZHVlIDIYCQ==","At":1798269468093844},{"Number":0,"To":{"Kind":"player","Node":"","ID":4,"Name":""},"Method":"Receive","Args":"ChcKCHNlbmRlciA2EglvdmVyZHVlIDEYCQ==","At":1798269468092844}],"Deleted":false}}', 1798269468092844);


--
-- Data for Name: compat_mq; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_mq VALUES ('mq/0', 1, 47, 4294967296, 1, '{"Era":1798269454133737,"Floor":14,"Read":14,"ReadAt":1798269455936958057,"Late":[{"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Next":12}],"Layout":{"Cluster":1,"Servers":["n1"],"From":""}}');


--
-- Data for Name: compat_rollout; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_rollout VALUES ('rollout/@prices', 1, 32, 4294967296, 1, '{"Set":"prices","Seq":1798269455059,"Base":{"ID":"ee5cc099744037ff","Act":1798269455056},"Next":{"ID":"6233ca7bea0f20dc","Act":1798269455059},"Reach":{"Nodes":null,"Since":0,"Share":0,"Only":[{"Kind":"player","Node":"","ID":1,"Name":""}]},"Before":[{"ID":"","Act":0},{"ID":"df9f101a208a11c4","Act":1798269455032},{"ID":"f9b0b85c067a7e37","Act":1798269455043}],"Kept":[{"ID":"df9f101a208a11c4","Bytes":20},{"ID":"f9b0b85c067a7e37","Bytes":20},{"ID":"ee5cc099744037ff","Bytes":20},{"ID":"6233ca7bea0f20dc","Bytes":20}],"Acts":[{"At":"2026-12-26T07:17:35.032952632+00:00","By":"operator","Do":"apply","Version":"df9f101a208a11c4","To":"","Why":"sword 10"},{"At":"2026-12-26T07:17:35.043280409+00:00","By":"operator","Do":"apply","Version":"f9b0b85c067a7e37","To":"","Why":"sword 20"},{"At":"2026-12-26T07:17:35.056298887+00:00","By":"operator","Do":"apply","Version":"ee5cc099744037ff","To":"","Why":"sword 30"},{"At":"2026-12-26T07:17:35.059825728+00:00","By":"tester","Do":"apply","Version":"6233ca7bea0f20dc","To":"player/1","Why":"sword 40"}],"Taken":null}', 'prices');
INSERT INTO public.compat_rollout VALUES ('rollout/@charts', 1, 33, 4294967296, 1, '{"Set":"charts","Seq":1798269455072,"Base":{"ID":"5c25354b21da6b30","Act":1798269455072},"Next":{"ID":"","Act":0},"Reach":{"Nodes":null,"Since":0,"Share":0,"Only":null},"Before":[{"ID":"","Act":0}],"Kept":[{"ID":"5c25354b21da6b30","Bytes":812}],"Acts":[{"At":"2026-12-26T07:17:35.072727443+00:00","By":"","Do":"apply","Version":"5c25354b21da6b30","To":"","Why":"double reward"}],"Taken":[]}', 'charts');


--
-- Data for Name: compat_rollout_part; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_rollout_part VALUES ('prices/df9f101a208a11c4/0000', 1, 13, 4294967297, 1, '{"Of":"prices/df9f101a208a11c4","N":0,"Data":"CnByaWNlcy50eHQIc3dvcmQgMTA="}', 'prices/df9f101a208a11c4');
INSERT INTO public.compat_rollout_part VALUES ('prices/f9b0b85c067a7e37/0000', 1, 13, 4294967297, 1, '{"Of":"prices/f9b0b85c067a7e37","N":0,"Data":"CnByaWNlcy50eHQIc3dvcmQgMjA="}', 'prices/f9b0b85c067a7e37');
INSERT INTO public.compat_rollout_part VALUES ('prices/ee5cc099744037ff/0000', 1, 13, 4294967297, 1, '{"Of":"prices/ee5cc099744037ff","N":0,"Data":"CnByaWNlcy50eHQIc3dvcmQgMzA="}', 'prices/ee5cc099744037ff');
INSERT INTO public.compat_rollout_part VALUES ('prices/6233ca7bea0f20dc/0000', 1, 13, 4294967297, 1, '{"Of":"prices/6233ca7bea0f20dc","N":0,"Data":"CnByaWNlcy50eHQIc3dvcmQgNDA="}', 'prices/6233ca7bea0f20dc');
INSERT INTO public.compat_rollout_part VALUES ('charts/5c25354b21da6b30/0000', 1, 11, 4294967297, 1, '{"Of":"charts/5c25354b21da6b30","N":0,"Data":"CWh1bnQuanNvbvcDewogICJjaGFydCI6ICJodW50IiwgInNlbGYiOiAiUGxheWVyIiwgInZhcnMiOiB7ImJvbnVzIjogMH0sCiAgInJvb3QiOiB7ImlkIjogInJvb3QiLCAic3RlcHMiOiBbCiAgICAgeyJpZCI6ICJ0YWxrIiwgImRvIjogIm5vdGUiLCAid2l0aCI6IHsidGV4dCI6ICJodW50IHN0YXJ0ZWQifX0KICAgICx7ImlkIjogImJhaXQiLCAic2V0IjogImJvbnVzIiwgImFkZCI6IDd9CiAgICAseyJpZCI6ICJib3RoIiwgImFsbCI6IFsKICAgICAgIHsiaWQiOiAiYm9hciIsICJvbiI6ICJTbGFpbiIsICJ3aGVyZSI6IHsibW9uc3RlciI6ICJib2FyIn19CiAgICAgICx7ImlkIjogIndvbGYiLCAib24iOiAiU2xhaW4iLCAid2hlcmUiOiB7Im1vbnN0ZXIiOiAid29sZiJ9LCAidGltZXMiOiAzLCAid2l0aGluIjogIjI1MDAwZCJ9CiAgICBdfQogICAgLHsiaWQiOiAicGF5cyIsICJkbyI6ICJwYXkiLCAid2l0aCI6IHsiZ29sZCI6IDIwMCwgImJvbnVzIjogeyJ2YXIiOiAiYm9udXMifX19CiAgXX0KfQoIbmFwLmpzb26eAnsKICAiY2hhcnQiOiAibmFwIiwgInNlbGYiOiAiUGxheWVyIiwKICAicm9vdCI6IHsiaWQiOiAicm9vdCIsICJzdGVwcyI6IFsKICAgICB7ImlkIjogImRvemUiLCAid2FpdCI6ICIxMHMifQogICAgLHsiaWQiOiAid2FrZSIsICJkbyI6ICJub3RlIiwgIndpdGgiOiB7InRleHQiOiAibmFwIGVuZGVkIn19CiAgICAseyJpZCI6ICJsb25nIiwgIndhaXQiOiAiMjUwMDBkIn0KICAgICx7ImlkIjogImxhc3QiLCAiZG8iOiAibm90ZSIsICJ3aXRoIjogeyJ0ZXh0IjogInNsZWVwIGVuZGVkIn19CiAgXX0KfQo="}', 'charts/5c25354b21da6b30');


--
-- Name: compat_account compat_account_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_account
    ADD CONSTRAINT compat_account_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_mq compat_mq_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_mq
    ADD CONSTRAINT compat_mq_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_rollout_part compat_rollout_part_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_rollout_part
    ADD CONSTRAINT compat_rollout_part_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_rollout compat_rollout_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_rollout
    ADD CONSTRAINT compat_rollout_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_account_ix_outbox_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_account_ix_outbox_due ON public.compat_account USING btree (ix_outbox_due, doc_key);


--
-- Name: compat_rollout_ix_set; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_rollout_ix_set ON public.compat_rollout USING btree (ix_set, doc_key);


--
-- Name: compat_rollout_part_ix_of; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_rollout_part_ix_of ON public.compat_rollout_part USING btree (ix_of, doc_key);


--
-- PostgreSQL database dump complete
--



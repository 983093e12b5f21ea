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
    ix_gold bigint DEFAULT 0 NOT NULL,
    ix_outbox_due bigint DEFAULT 0 NOT NULL
);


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
-- Name: compat_vault; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_vault (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Data for Name: compat_account; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_account VALUES ('player/@gone', 1, 13, 4294967298, 1, '{"Gold":0,"Receipts":null,"Mail":null,"Outbox":{"Due":1798330739803926,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798330678905161,"Seq":2},"Out":null,"Deleted":true}}', 0, 1798330739803926);
INSERT INTO public.compat_account VALUES ('player/@ann', 1, 31, 4294967297, 1, '{"Gold":697,"Receipts":[0,1,2,3],"Mail":null,"Outbox":{"Due":1798330683731215,"Sent":4,"SentAt":1798330680731215,"Last":{"Era":1798330678905161,"Seq":5},"In":{"Era":0,"Seq":0},"Out":[{"Number":4,"To":{"Kind":"player","Node":"","ID":0,"Name":"bob"},"Method":"Receive","Args":"CglpbiBvdXRib3g=","At":1798330680731215,"Trace":""}],"Deleted":false}}', 697, 1798330683731215);
INSERT INTO public.compat_account VALUES ('player/@bob', 1, 34, 4294967297, 1, '{"Gold":300,"Receipts":null,"Mail":["processed"],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1798330678905161,"Seq":4},"Out":null,"Deleted":false}}', 300, 0);


--
-- Data for Name: compat_gate_keys; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_gate_keys VALUES ('gate_keys/0', 1, 29, 4294967296, 1, '{"Secret":"RO8b7BzFpakwQbYZerJXC+ebKrd1uNFaHMEEs6GTH4c="}');


--
-- Data for Name: compat_mq; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_mq VALUES ('mq/0', 1, 33, 4294967296, 1, '{"Era":1798330678905161,"Floor":5,"Read":5,"ReadAt":1798330679874401123,"Late":[{"To":{"Kind":"player","Node":"","ID":0,"Name":"bob"},"Next":5}],"Layout":{"Cluster":1,"Servers":["n1"],"From":""}}');


--
-- Data for Name: compat_rollout; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_rollout VALUES ('rollout/@tables', 1, 14, 4294967300, 1, '{"Set":"tables","Seq":1798330679940,"Base":{"ID":"fa59ff97f2b881ea","Act":1798330679933},"Next":{"ID":"65a4f8f4247cda78","Act":1798330679940},"Reach":{"Nodes":null,"Since":0,"Share":0,"Only":[{"Kind":"player","Node":"","ID":0,"Name":"ann"}]},"Before":[{"ID":"","Act":0},{"ID":"85970014dd1ebf43","Act":1798330679894}],"Kept":[{"ID":"85970014dd1ebf43","Bytes":63},{"ID":"fa59ff97f2b881ea","Bytes":63},{"ID":"65a4f8f4247cda78","Bytes":63}],"Acts":[{"At":"2026-12-27T00:17:59.894965893+00:00","By":"","Do":"apply","Version":"85970014dd1ebf43","To":"","Why":"new price"},{"At":"2026-12-27T00:17:59.933871871+00:00","By":"","Do":"apply","Version":"fa59ff97f2b881ea","To":"","Why":"new price"},{"At":"2026-12-27T00:17:59.940042256+00:00","By":"","Do":"apply","Version":"65a4f8f4247cda78","To":"player/ann","Why":"new price"}],"Taken":null}', 'tables');


--
-- Data for Name: compat_rollout_part; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_rollout_part VALUES ('tables/85970014dd1ebf43/0000', 1, 14, 4294967297, 1, '{"Of":"tables/85970014dd1ebf43","N":0,"Data":"CUl0ZW1zLmNzdjRJRCxOYW1lLFByaWNlLENvb2xkb3duCjEsc3dvcmQsMjAsMnMKMiznm77niYwsMjUsMW0K"}', 'tables/85970014dd1ebf43');
INSERT INTO public.compat_rollout_part VALUES ('tables/fa59ff97f2b881ea/0000', 1, 14, 4294967297, 1, '{"Of":"tables/fa59ff97f2b881ea","N":0,"Data":"CUl0ZW1zLmNzdjRJRCxOYW1lLFByaWNlLENvb2xkb3duCjEsc3dvcmQsMzAsMnMKMiznm77niYwsMjUsMW0K"}', 'tables/fa59ff97f2b881ea');
INSERT INTO public.compat_rollout_part VALUES ('tables/65a4f8f4247cda78/0000', 1, 14, 4294967297, 1, '{"Of":"tables/65a4f8f4247cda78","N":0,"Data":"CUl0ZW1zLmNzdjRJRCxOYW1lLFByaWNlLENvb2xkb3duCjEsc3dvcmQsNDAsMnMKMiznm77niYwsMjUsMW0K"}', 'tables/65a4f8f4247cda78');


--
-- Data for Name: compat_vault; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_vault VALUES ('guild/1', 1, 35, 4294967297, 1, '{"Gold":3}');


--
-- Name: compat_account compat_account_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_account
    ADD CONSTRAINT compat_account_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_gate_keys compat_gate_keys_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_gate_keys
    ADD CONSTRAINT compat_gate_keys_pkey PRIMARY KEY (doc_key);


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
-- Name: compat_vault compat_vault_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_vault
    ADD CONSTRAINT compat_vault_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_account_ix_gold; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_account_ix_gold ON public.compat_account USING btree (ix_gold, doc_key);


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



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
-- Name: compat_diary; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_diary (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: compat_sheet; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_sheet (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_name text DEFAULT ''::text NOT NULL COLLATE pg_catalog."C",
    ix_gold bigint DEFAULT 0 NOT NULL,
    ix_rating double precision DEFAULT 0 NOT NULL,
    ix_created bigint DEFAULT 0 NOT NULL,
    ix_played bigint DEFAULT 0 NOT NULL,
    ix_banned bigint DEFAULT 0 NOT NULL
);


--
-- Data for Name: compat_diary; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_diary VALUES ('diary/player/1', 1, 21, 4294967296, 1, '{"Lines":["Ann was born","世界，你好"]}');
INSERT INTO public.compat_diary VALUES ('diary/player/2', 1, 22, 4294967298, 1, NULL);


--
-- Data for Name: compat_sheet; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_sheet VALUES ('player/1', 1, 21, 4294967296, 1, '{"Name":"Ann","Gold":100,"Rating":-0.125,"Created":"2026-12-19T00:09:13.123456Z","Played":5400000000001,"Banned":true,"lv":77,"I8":-128,"I32":-2147483648,"Int":-9223372036854775808,"U8":255,"U16":65535,"U32":4294967295,"U64":18446744073709551615,"Uint":12,"F32":1.5e-09,"Local":"2026-12-19T08:09:13.123456+08:00","Secret":"AAH/","Slots":[1,-2,3],"Titles":["","a \"quoted\" ''one''\\","\u0000\n 🐉"],"None":null,"Empty":[],"Bag":{"-7":{"Name":"sword","Count":1,"Price":99.5,"Runes":["ᚠ"]},"9":{"Name":"","Count":0,"Price":0,"Runes":null}},"Friends":{"":1,"张三":9223372036854775807},"Best":{"Name":"crown","Count":0,"Price":0,"Runes":null},"Home":{"X":0.1,"Y":-4},"Grid":[[1,2],null,[]]}', 'Ann', 100, -0.125, 1797638953123456, 5400000000001, 1);
INSERT INTO public.compat_sheet VALUES ('player/2', 1, 22, 4294967297, 1, '{"Name":"鲍勃","Gold":200,"Rating":-0.125,"Created":"2026-12-19T00:09:13.123456Z","Played":5400000000001,"Banned":true,"lv":77,"I8":-128,"I32":-2147483648,"Int":-9223372036854775808,"U8":255,"U16":65535,"U32":4294967295,"U64":18446744073709551615,"Uint":12,"F32":1.5e-09,"Local":"2026-12-19T08:09:13.123456+08:00","Secret":"AAH/","Slots":[1,-2,3],"Titles":["","a \"quoted\" ''one''\\","\u0000\n 🐉"],"None":null,"Empty":[],"Bag":{"-7":{"Name":"sword","Count":1,"Price":99.5,"Runes":["ᚠ"]},"9":{"Name":"","Count":0,"Price":0,"Runes":null}},"Friends":{"":1,"张三":9223372036854775807},"Best":{"Name":"crown","Count":0,"Price":0,"Runes":null},"Home":{"X":0.1,"Y":-4},"Grid":[[1,2],null,[]]}', '鲍勃', 200, -0.125, 1797638953123456, 5400000000001, 1);


--
-- Name: compat_diary compat_diary_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_diary
    ADD CONSTRAINT compat_diary_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_sheet compat_sheet_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_sheet
    ADD CONSTRAINT compat_sheet_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_sheet_ix_banned; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_sheet_ix_banned ON public.compat_sheet USING btree (ix_banned, doc_key);


--
-- Name: compat_sheet_ix_created; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_sheet_ix_created ON public.compat_sheet USING btree (ix_created, doc_key);


--
-- Name: compat_sheet_ix_gold; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_sheet_ix_gold ON public.compat_sheet USING btree (ix_gold, doc_key);


--
-- Name: compat_sheet_ix_name; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_sheet_ix_name ON public.compat_sheet USING btree (ix_name, doc_key);


--
-- Name: compat_sheet_ix_played; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_sheet_ix_played ON public.compat_sheet USING btree (ix_played, doc_key);


--
-- Name: compat_sheet_ix_rating; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_sheet_ix_rating ON public.compat_sheet USING btree (ix_rating, doc_key);


--
-- PostgreSQL database dump complete
--



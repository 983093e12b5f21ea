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
-- Name: compat_arena; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_arena (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: TABLE compat_arena; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_arena IS 'troupe: rows without data have zero in the ix_ columns';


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
-- Name: compat_player; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_player (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: TABLE compat_player; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_player IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_puzzle; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_puzzle (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: TABLE compat_puzzle; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_puzzle IS 'troupe: rows without data have zero in the ix_ columns';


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
    ix_due bigint DEFAULT 0,
    ix_failed bigint DEFAULT 0,
    ix_erased bigint DEFAULT 0
);


--
-- Name: TABLE compat_troupe_account; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_account IS 'troupe: rows without data have zero in the ix_ columns';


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
-- Name: TABLE compat_troupe_account_claim; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_account_claim IS 'troupe: rows without data have zero in the ix_ columns';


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
    ix_account bigint DEFAULT 0
);


--
-- Name: TABLE compat_troupe_account_search; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_account_search IS 'troupe: rows without data have zero in the ix_ columns';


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
-- Name: compat_troupe_match; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_match (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_decided bigint DEFAULT 0
);


--
-- Name: TABLE compat_troupe_match; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_match IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Name: compat_troupe_purge; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_purge (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: TABLE compat_troupe_purge; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_purge IS 'troupe: rows without data have zero in the ix_ columns';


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
-- Data for Name: compat_arena; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_arena VALUES ('arena/@5KKQ3YRYE6J3ZC4CVJDVSISY3C', 0, 0, 4428320116370833417, 1, '{"Room":{},"Scores":[5,0,0],"Coins":[{"X":312.97595,"Y":44.066944},{"X":205.94261,"Y":257.94714},{"X":212.56859,"Y":84.12009},{"X":345.36813,"Y":380.67365},{"X":227.2823,"Y":250.936},{"X":126.32602,"Y":384.53925},{"X":157.38428,"Y":39.78599},{"X":248.29932,"Y":386.0598}],"Countdown":0,"Seconds":28,"Ticks":115,"Runners":[{"Pos":[119.11854,185.30199],"Seat":0,"Dir":[0,0],"Rating":1000,"Party":0},{"Pos":[420,420],"Seat":1,"Dir":[0,0],"Rating":1000,"Party":0},{"Pos":[420,60],"Seat":2,"Dir":[0,0],"Rating":1000,"Party":1}]}');
INSERT INTO public.compat_arena VALUES ('arena/@NQNRJUV3VJEQLRYPRZUM3FFLIQ', 0, 0, 2453073019241758731, 1, '{"Room":{},"Scores":[5,0],"Coins":[{"X":407.01562,"Y":32.292362},{"X":252.79189,"Y":77.53049},{"X":214.07303,"Y":457.3985},{"X":275.3065,"Y":295.6865},{"X":382.84796,"Y":107.856125},{"X":251.61632,"Y":105.53319},{"X":434.71402,"Y":63.02452},{"X":423.212,"Y":385.18365}],"Countdown":0,"Seconds":0,"Ticks":660,"Runners":[{"Pos":[209.08269,70.91687],"Seat":0,"Dir":[0,0],"Rating":1000,"Party":0},{"Pos":[420,420],"Seat":1,"Dir":[0,0],"Rating":1000,"Party":1}]}');


--
-- Data for Name: compat_gate_keys; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_gate_keys VALUES ('gate_keys/0', 0, 0, 9635414301, 1, '{"Secret":"mJnzpyVxZmCl0EiRyr1r8IoXjmYD2IOSrYbCF0Sgq4Y="}');


--
-- Data for Name: compat_player; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_player VALUES ('player/5569237800193132', 0, 0, 5162177678, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"arena","Room":"NQNRJUV3VJEQLRYPRZUM3FFLIQ","Seat":1,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"arena","Node":"","ID":0,"Name":"NQNRJUV3VJEQLRYPRZUM3FFLIQ"},"Pass":0,"Entered":false,"Mode":"ranked","Past":[{"Room":{"Kind":"arena","Node":"","ID":0,"Name":"NQNRJUV3VJEQLRYPRZUM3FFLIQ"},"Pass":0}]}},"Name":"Eve","Gold":0,"Rating":992,"LastArena":"NQNRJUV3VJEQLRYPRZUM3FFLIQ","LastPrize":{"Gold":0,"Rating":-8}}');
INSERT INTO public.compat_player VALUES ('player/6622781614901010', 0, 0, 4947140470, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"puzzle","Room":"daily","Seat":0,"Playing":true,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"puzzle","Node":"","ID":0,"Name":"daily"},"Pass":8360043969802453166,"Entered":false,"Mode":"solo","Past":null}},"Name":"Fay","Gold":0,"Rating":1000,"LastArena":"","LastPrize":{"Gold":0,"Rating":0}}');
INSERT INTO public.compat_player VALUES ('player/7829172162098450', 0, 0, 5035460766, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"arena","Room":"5KKQ3YRYE6J3ZC4CVJDVSISY3C","Seat":1,"Playing":true,"Party":{"Code":"3AGQM8BK1E"},"Stored":{"Search":{"Queue":"ranked","Since":"2027-01-01T08:51:26.414139633+00:00","Match":"5KKQ3YRYE6J3ZC4CVJDVSISY3C","Seat":1,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false,"Seated":"2027-01-01T08:51:28.543368372+00:00"},"Room":{"Kind":"arena","Node":"","ID":0,"Name":"5KKQ3YRYE6J3ZC4CVJDVSISY3C"},"Pass":5247576093915762823,"Entered":false,"Mode":"ranked","Past":null}},"Name":"鲍勃","Gold":0,"Rating":1000,"LastArena":"","LastPrize":{"Gold":0,"Rating":0}}');
INSERT INTO public.compat_player VALUES ('player/6790776460435252', 0, 0, 5141754183, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"arena","Room":"5KKQ3YRYE6J3ZC4CVJDVSISY3C","Seat":0,"Playing":true,"Party":{"Code":"3AGQM8BK1E"},"Stored":{"Search":{"Queue":"ranked","Since":"2027-01-01T08:51:26.409787287+00:00","Match":"5KKQ3YRYE6J3ZC4CVJDVSISY3C","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false,"Seated":"2027-01-01T08:51:28.543276576+00:00"},"Room":{"Kind":"arena","Node":"","ID":0,"Name":"5KKQ3YRYE6J3ZC4CVJDVSISY3C"},"Pass":6152879645660469737,"Entered":false,"Mode":"ranked","Past":null}},"Name":"Ann","Gold":0,"Rating":1000,"LastArena":"","LastPrize":{"Gold":0,"Rating":0}}');
INSERT INTO public.compat_player VALUES ('player/7412459008667078', 0, 0, 4348454395, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"arena","Room":"5KKQ3YRYE6J3ZC4CVJDVSISY3C","Seat":2,"Playing":true,"Party":{"Code":""},"Stored":{"Search":{"Queue":"ranked","Since":"2027-01-01T08:51:26.42521824+00:00","Match":"5KKQ3YRYE6J3ZC4CVJDVSISY3C","Seat":2,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false,"Seated":"2027-01-01T08:51:28.543135575+00:00"},"Room":{"Kind":"arena","Node":"","ID":0,"Name":"5KKQ3YRYE6J3ZC4CVJDVSISY3C"},"Pass":6527977692408894897,"Entered":false,"Mode":"ranked","Past":null}},"Name":"Cid","Gold":0,"Rating":1000,"LastArena":"","LastPrize":{"Gold":0,"Rating":0}}');
INSERT INTO public.compat_player VALUES ('troupe:CheckSave', 0, 0, 60129542145, 1, NULL);
INSERT INTO public.compat_player VALUES ('player/6728876581702990', 0, 0, 5263709283, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"arena","Room":"NQNRJUV3VJEQLRYPRZUM3FFLIQ","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"arena","Node":"","ID":0,"Name":"NQNRJUV3VJEQLRYPRZUM3FFLIQ"},"Pass":0,"Entered":false,"Mode":"ranked","Past":[{"Room":{"Kind":"arena","Node":"","ID":0,"Name":"NQNRJUV3VJEQLRYPRZUM3FFLIQ"},"Pass":8013279847518080723}]}},"Name":"Dee","Gold":0,"Rating":1000,"LastArena":"","LastPrize":{"Gold":0,"Rating":0}}');
INSERT INTO public.compat_player VALUES ('player/1', 0, 0, 4765358464, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Name":"Runner 917","Gold":60,"Rating":1000,"LastArena":"","LastPrize":{"Gold":0,"Rating":0}}');
INSERT INTO public.compat_player VALUES ('player/2', 0, 0, 5319747429, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Name":"Runner 345","Gold":0,"Rating":1000,"LastArena":"","LastPrize":{"Gold":0,"Rating":0}}');
INSERT INTO public.compat_player VALUES ('player/3', 0, 0, 4467259418, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Name":"Runner 120","Gold":0,"Rating":1000,"LastArena":"","LastPrize":{"Gold":0,"Rating":0}}');


--
-- Data for Name: compat_puzzle; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_puzzle VALUES ('puzzle/@daily', 0, 0, 3087839464416870403, 1, '{"Room":{},"Pieces":[1,10]}');


--
-- Data for Name: compat_troupe_account; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_account VALUES ('troupe_account/6622781614901010', 0, 0, 1, 1, '{"Version":1,"ID":6622781614901010,"Name":"","Email":"","Created":"2027-01-01T08:51:12.999582157Z","Password":"","Links":null,"Characters":[{"Player":6622781614901010,"Realm":"","Key":""}],"Devices":[{"ID":"YTDQRSXE4QLP","Hash":"9b13c890c740195cebe3804de40a02eae2a6f01d62f8555c321d2271283f3a49","Used":"2027-01-01T08:51:12.999582944Z","Provider":"","Email":"","ByOperator":false}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);
INSERT INTO public.compat_troupe_account VALUES ('troupe_account/6728876581702990', 0, 0, 1, 1, '{"Version":1,"ID":6728876581702990,"Name":"","Email":"","Created":"2027-01-01T08:51:13.265090997Z","Password":"","Links":null,"Characters":[{"Player":6728876581702990,"Realm":"","Key":""}],"Devices":[{"ID":"TJ5AGNA4LV2P","Hash":"af36cbe3b450178fc2abc27046c8e19c0e5fdcc74b71e78de0bbcfa2c06234d3","Used":"2027-01-01T08:51:13.265091843Z","Provider":"","Email":"","ByOperator":false}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);
INSERT INTO public.compat_troupe_account VALUES ('troupe_account/5569237800193132', 0, 0, 1, 1, '{"Version":1,"ID":5569237800193132,"Name":"","Email":"","Created":"2027-01-01T08:51:13.302886012Z","Password":"","Links":null,"Characters":[{"Player":5569237800193132,"Realm":"","Key":""}],"Devices":[{"ID":"T65JJRRNZVYW","Hash":"439543da57510efa075bf5449669d95bd2c382bb27a87afcb8ee873e469e3032","Used":"2027-01-01T08:51:13.302887142Z","Provider":"","Email":"","ByOperator":false}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);
INSERT INTO public.compat_troupe_account VALUES ('troupe_account/6790776460435252', 0, 0, 1, 1, '{"Version":1,"ID":6790776460435252,"Name":"","Email":"","Created":"2027-01-01T08:51:26.295732176Z","Password":"","Links":null,"Characters":[{"Player":6790776460435252,"Realm":"","Key":""}],"Devices":[{"ID":"64MTPRVYK4FV","Hash":"9ccab63c23f578119226f36b8750421248ae7c95348707f83de81cfac97fb778","Used":"2027-01-01T08:51:26.295733136Z","Provider":"","Email":"","ByOperator":false}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);
INSERT INTO public.compat_troupe_account VALUES ('troupe_account/7829172162098450', 0, 0, 1, 1, '{"Version":1,"ID":7829172162098450,"Name":"","Email":"","Created":"2027-01-01T08:51:26.309499018Z","Password":"","Links":null,"Characters":[{"Player":7829172162098450,"Realm":"","Key":""}],"Devices":[{"ID":"2OEZGNFUZAZ7","Hash":"8f869e4b97c3aa96c554cf4490531b1db64144cc4e1cf67b2ff2192a07ef7d6e","Used":"2027-01-01T08:51:26.309499827Z","Provider":"","Email":"","ByOperator":false}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);
INSERT INTO public.compat_troupe_account VALUES ('troupe_account/7412459008667078', 0, 0, 1, 1, '{"Version":1,"ID":7412459008667078,"Name":"","Email":"","Created":"2027-01-01T08:51:26.382625228Z","Password":"","Links":null,"Characters":[{"Player":7412459008667078,"Realm":"","Key":""}],"Devices":[{"ID":"C4BOOE5HPWP2","Hash":"2829db03fd3f725c82f086b9a90c5695da565ba234a455cca6baed3872d9f5ad","Used":"2027-01-01T08:51:26.382626344Z","Provider":"","Email":"","ByOperator":false}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);


--
-- Data for Name: compat_troupe_account_claim; Type: TABLE DATA; Schema: public; Owner: -
--



--
-- Data for Name: compat_troupe_account_search; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_account_search VALUES ('2complete', 0, 0, 0, 0, '{}', 1);
INSERT INTO public.compat_troupe_account_search VALUES ('2run 0 KMCHJJ56Z56WUDM63MA6D4VKLJ', 0, 0, 0, 0, '{}', 1);


--
-- Data for Name: compat_troupe_clock; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_clock VALUES ('reference', 0, 0, 8589934593, 1, '{"time":"2027-01-01T08:52:12.942926886Z","revision":0}');


--
-- Data for Name: compat_troupe_cluster; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_cluster VALUES ('troupe:cluster', 0, 0, 8589934652, 1, '{"generation":0,"standalone":{"version":"73986d17","beat":"7bf78f0d","holder":"4d4dda4e18606d7a","term":2,"program":{"game":"mygame","dev":true,"build":"722a22b41459aa6c"},"until":1798793544337,"released":true,"players":23,"indexes":"495de7951793a953","errors":[{"id":"66bf4827","message":"leaderboard: rewards failed, will retry","details":"actor: troupe_leaderboard/level:世界, err: 2 winners are unpaid, beginning with the ranks [2 3]; rank 2, player/2: call player/2.AddGold: troupe: transaction not committed: the player''s purse is locked","count":1,"last":"2027-01-01T08:51:38.430336598Z"},{"id":"35b4b6ad","message":"room: result keeps failing, retrying","details":"actor: arena/NQNRJUV3VJEQLRYPRZUM3FFLIQ, error: call player/6728876581702990.RoomMessage: the player''s purse is locked","count":2,"last":"2027-01-01T08:51:59.457830871Z"}]}}');
INSERT INTO public.compat_troupe_cluster VALUES ('troupe:sessions', 0, 0, 12884901889, 1, '{"":[{"player":{"Kind":"player","Node":"","ID":7412459008667078,"Name":""},"session":{"Gate":"node","ID":11109292451306834887},"ended":1798793544241},{"player":{"Kind":"player","Node":"","ID":6728876581702990,"Name":""},"session":{"Gate":"node","ID":18089152296673459433},"ended":1798793544241},{"player":{"Kind":"player","Node":"","ID":5569237800193132,"Name":""},"session":{"Gate":"node","ID":4539087819250885222},"ended":1798793544241},{"player":{"Kind":"player","Node":"","ID":6790776460435252,"Name":""},"session":{"Gate":"node","ID":13444191420391977148},"ended":1798793544241},{"player":{"Kind":"player","Node":"","ID":7829172162098450,"Name":""},"session":{"Gate":"node","ID":6557349438153328138},"ended":1798793544241}]}');


--
-- Data for Name: compat_troupe_leaderboard; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_leaderboard VALUES ('troupe_leaderboard/@level:世界', 0, 0, 3027633240594182189, 2, '{"Sequence":15,"Changes":"","Receipts":"","NoPages":true,"Season":{"Board":"level:世界","Number":2,"Start":"2027-01-01T08:51:38.337407745Z","End":"0001-01-01T00:00:00Z"},"Began":9,"IndexedFrom":1,"Keep":604195200000000000,"Pays":true,"Due":1798793558431,"Expires":9223372036854775807,"Planned":1798793498439}', 0, 1798793558431, 9223372036854775807, 1798793498439);
INSERT INTO public.compat_troupe_leaderboard VALUES ('troupe_leaderboard/@level:1', 0, 0, 4318171737284936081, 2, '{"Sequence":864,"Changes":null,"Receipts":"LdTlbZh9pVlckvEd9vf5QlW3FOnOwryEVorImn2dsboS0Ce1fIYKhR6Mb81guVJI1DzrWqjxwwQihFZcsejQw256E2+0oLtQTqF+yiBgukliXbl6LsQBA2eiE0B+XVMMnCvp7oMO8vI6BNFoiOPld7VNHQjV8/1anVtRBiuAL2Y=","Season":{"Board":"level:1","Number":1,"Start":"2027-01-01T08:51:07.78553883Z","End":"0001-01-01T00:00:00Z"},"IndexedFrom":1,"Keep":604195200000000000,"Pays":true,"Due":9223372036854775807,"Expires":9223372036854775807,"Planned":1798793467786}', 0, 9223372036854775807, 9223372036854775807, 1798793467786);
INSERT INTO public.compat_troupe_leaderboard VALUES ('troupe_leaderboard/@weekly', 0, 0, 3146841517516128257, 2, '{"Sequence":1,"Changes":"","Receipts":null,"NoPages":true,"NoBatches":true,"Season":{"Board":"weekly","Number":1,"Start":"2027-01-01T08:51:18.066892493Z","End":"2027-01-04T00:00:00Z"},"IndexedFrom":1,"Reset":"0 0 * * MON","Keep":604195200000000000,"Due":1799020800000,"Expires":9223372036854775807,"Planned":1798793478067}', 0, 1799020800000, 9223372036854775807, 1798793478067);


--
-- Data for Name: compat_troupe_leaderboard_page; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w18', 0, 0, 1, 1, '{"Group":"level:1/1","Written":18,"Records":"AAAAAAAAAAAAAAAJAAAAAAAAAAEACAhwbGF5ZXL+MeeOqeWutiAxAAAAAQAAAAAAAAAIAAAAAAAAAAMACAhwbGF5ZXL+MueOqeWutiAyAAAAAgAAAAAAAAAHAAAAAAAAAAUACAhwbGF5ZXL+M+eOqeWutiAzAAAAAwAAAAAAAAAGAAAAAAAAAAcACAhwbGF5ZXL+NOeOqeWutiA0AAAABAAAAAAAAAAFAAAAAAAAAAkACAhwbGF5ZXL+NeeOqeWutiA1AAAABQAAAAAAAAAEAAAAAAAAAAsACAhwbGF5ZXL+NueOqeWutiA2AAAABgAAAAAAAAAKAAAAAAAAAA0ACAhwbGF5ZXL+N+eOqeWutiA3AAAABwAAAAAAAAAJAAAAAAAAAA8ACAhwbGF5ZXL+OOeOqeWutiA4AAAACAAAAAAAAAAIAAAAAAAAABEACAhwbGF5ZXL+OeeOqeWutiA5"}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w52', 0, 0, 1, 1, '{"Group":"level:1/1","Written":52,"Records":"AAAAEQAAAAAAAAAGAAAAAAAAACUACQlwbGF5ZXL+MTjnjqnlrrYgMTgAAAASAAAAAAAAAAUAAAAAAAAAJwAJCXBsYXllcv4xOeeOqeWutiAxOQAAABMAAAAAAAAABAAAAAAAAAApAAkJcGxheWVy/jIw546p5a62IDIwAAAAFAAAAAAAAAAKAAAAAAAAACsACQlwbGF5ZXL+MjHnjqnlrrYgMjEAAAAVAAAAAAAAAAkAAAAAAAAALQAJCXBsYXllcv4yMueOqeWutiAyMgAAABYAAAAAAAAACAAAAAAAAAAvAAkJcGxheWVy/jIz546p5a62IDIzAAAAFwAAAAAAAAAHAAAAAAAAADEACQlwbGF5ZXL+MjTnjqnlrrYgMjQAAAAYAAAAAAAAAAYAAAAAAAAAMwAJCXBsYXllcv4yNeeOqeWutiAyNQ=="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w70', 0, 0, 1, 1, '{"Group":"level:1/1","Written":70,"Records":"AAAAGQAAAAAAAAAFAAAAAAAAADYACQlwbGF5ZXL+MjbnjqnlrrYgMjYAAAAaAAAAAAAAAAQAAAAAAAAAOAAJCXBsYXllcv4yN+eOqeWutiAyNwAAABsAAAAAAAAACgAAAAAAAAA6AAkJcGxheWVy/jI4546p5a62IDI4AAAAHAAAAAAAAAAJAAAAAAAAADwACQlwbGF5ZXL+MjnnjqnlrrYgMjkAAAAdAAAAAAAAAAgAAAAAAAAAPgAJCXBsYXllcv4zMOeOqeWutiAzMAAAAB4AAAAAAAAABwAAAAAAAABAAAkJcGxheWVy/jMx546p5a62IDMxAAAAHwAAAAAAAAAGAAAAAAAAAEIACQlwbGF5ZXL+MzLnjqnlrrYgMzIAAAAgAAAAAAAAAAUAAAAAAAAARQAJCXBsYXllcv4zM+eOqeWutiAzMw=="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w87', 0, 0, 1, 1, '{"Group":"level:1/1","Written":87,"Records":"AAAAIQAAAAAAAAAEAAAAAAAAAEgACQlwbGF5ZXL+MzTnjqnlrrYgMzQAAAAiAAAAAAAAAAoAAAAAAAAASgAJCXBsYXllcv4zNeeOqeWutiAzNQAAACMAAAAAAAAACQAAAAAAAABMAAkJcGxheWVy/jM2546p5a62IDM2AAAAJAAAAAAAAAAIAAAAAAAAAE4ACQlwbGF5ZXL+MzfnjqnlrrYgMzcAAAAlAAAAAAAAAAcAAAAAAAAAUAAJCXBsYXllcv4zOOeOqeWutiAzOAAAACYAAAAAAAAABgAAAAAAAABSAAkJcGxheWVy/jM5546p5a62IDM5AAAAJwAAAAAAAAAFAAAAAAAAAFQACQlwbGF5ZXL+NDDnjqnlrrYgNDAAAAAoAAAAAAAAAAQAAAAAAAAAVgAJCXBsYXllcv40MeeOqeWutiA0MQ=="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w104', 0, 0, 1, 1, '{"Group":"level:1/1","Written":104,"Records":"AAAAKQAAAAAAAAAKAAAAAAAAAFkACQlwbGF5ZXL+NDLnjqnlrrYgNDIAAAAqAAAAAAAAAAkAAAAAAAAAWwAJCXBsYXllcv40M+eOqeWutiA0MwAAACsAAAAAAAAACAAAAAAAAABdAAkJcGxheWVy/jQ0546p5a62IDQ0AAAALAAAAAAAAAAHAAAAAAAAAF8ACQlwbGF5ZXL+NDXnjqnlrrYgNDUAAAAtAAAAAAAAAAYAAAAAAAAAYQAJCXBsYXllcv40NueOqeWutiA0NgAAAC4AAAAAAAAABQAAAAAAAABjAAkJcGxheWVy/jQ3546p5a62IDQ3AAAALwAAAAAAAAAEAAAAAAAAAGUACQlwbGF5ZXL+NDjnjqnlrrYgNDgAAAAwAAAAAAAAAAoAAAAAAAAAZwAJCXBsYXllcv40OeeOqeWutiA0OQ=="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w121', 0, 0, 1, 1, '{"Group":"level:1/1","Written":121,"Records":"AAAAMQAAAAAAAAAJAAAAAAAAAGoACQlwbGF5ZXL+NTDnjqnlrrYgNTAAAAAyAAAAAAAAAAgAAAAAAAAAbAAJCXBsYXllcv41MeeOqeWutiA1MQAAADMAAAAAAAAABwAAAAAAAABuAAkJcGxheWVy/jUy546p5a62IDUyAAAANAAAAAAAAAAGAAAAAAAAAHAACQlwbGF5ZXL+NTPnjqnlrrYgNTMAAAA1AAAAAAAAAAUAAAAAAAAAcgAJCXBsYXllcv41NOeOqeWutiA1NAAAADYAAAAAAAAABAAAAAAAAAB0AAkJcGxheWVy/jU1546p5a62IDU1AAAANwAAAAAAAAAKAAAAAAAAAHYACQlwbGF5ZXL+NTbnjqnlrrYgNTYAAAA4AAAAAAAAAAkAAAAAAAAAeAAJCXBsYXllcv41N+eOqeWutiA1Nw=="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w139', 0, 0, 1, 1, '{"Group":"level:1/1","Written":139,"Records":"AAAAOQAAAAAAAAAIAAAAAAAAAHsACQlwbGF5ZXL+NTjnjqnlrrYgNTgAAAA6AAAAAAAAAAcAAAAAAAAAfQAJCXBsYXllcv41OeeOqeWutiA1OQAAADsAAAAAAAAABgAAAAAAAAB/AAkJcGxheWVy/jYw546p5a62IDYwAAAAPAAAAAAAAAAFAAAAAAAAAIEACQlwbGF5ZXL+NjHnjqnlrrYgNjEAAAA9AAAAAAAAAAQAAAAAAAAAgwAJCXBsYXllcv42MueOqeWutiA2MgAAAD4AAAAAAAAACgAAAAAAAACFAAkJcGxheWVy/jYz546p5a62IDYzAAAAPwAAAAAAAAAJAAAAAAAAAIcACQlwbGF5ZXL+NjTnjqnlrrYgNjQAAABAAAAAAAAAAAgAAAAAAAAAigAJCXBsYXllcv42NeeOqeWutiA2NQ=="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w156', 0, 0, 1, 1, '{"Group":"level:1/1","Written":156,"Records":"AAAAQQAAAAAAAAAHAAAAAAAAAI0ACQlwbGF5ZXL+NjbnjqnlrrYgNjYAAABCAAAAAAAAAAYAAAAAAAAAjwAJCXBsYXllcv42N+eOqeWutiA2NwAAAEMAAAAAAAAABQAAAAAAAACRAAkJcGxheWVy/jY4546p5a62IDY4AAAARAAAAAAAAAAEAAAAAAAAAJMACQlwbGF5ZXL+NjnnjqnlrrYgNjkAAABFAAAAAAAAAAoAAAAAAAAAlQAJCXBsYXllcv43MOeOqeWutiA3MAAAAEYAAAAAAAAACQAAAAAAAACXAAkJcGxheWVy/jcx546p5a62IDcxAAAARwAAAAAAAAAIAAAAAAAAAJkACQlwbGF5ZXL+NzLnjqnlrrYgNzIAAABIAAAAAAAAAAcAAAAAAAAAmwAJCXBsYXllcv43M+eOqeWutiA3Mw=="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w173', 0, 0, 1, 1, '{"Group":"level:1/1","Written":173,"Records":"AAAASQAAAAAAAAAGAAAAAAAAAJ4ACQlwbGF5ZXL+NzTnjqnlrrYgNzQAAABKAAAAAAAAAAUAAAAAAAAAoAAJCXBsYXllcv43NeeOqeWutiA3NQAAAEsAAAAAAAAABAAAAAAAAACiAAkJcGxheWVy/jc2546p5a62IDc2AAAATAAAAAAAAAAKAAAAAAAAAKQACQlwbGF5ZXL+NzfnjqnlrrYgNzcAAABNAAAAAAAAAAkAAAAAAAAApgAJCXBsYXllcv43OOeOqeWutiA3OAAAAE4AAAAAAAAACAAAAAAAAACoAAkJcGxheWVy/jc5546p5a62IDc5AAAATwAAAAAAAAAHAAAAAAAAAKoACQlwbGF5ZXL+ODDnjqnlrrYgODAAAABQAAAAAAAAAAYAAAAAAAAArAAJCXBsYXllcv44MeeOqeWutiA4MQ=="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w190', 0, 0, 1, 1, '{"Group":"level:1/1","Written":190,"Records":"AAAAUQAAAAAAAAAFAAAAAAAAAK8ACQlwbGF5ZXL+ODLnjqnlrrYgODIAAABSAAAAAAAAAAQAAAAAAAAAsQAJCXBsYXllcv44M+eOqeWutiA4MwAAAFMAAAAAAAAACgAAAAAAAACzAAkJcGxheWVy/jg0546p5a62IDg0AAAAVAAAAAAAAAAJAAAAAAAAALUACQlwbGF5ZXL+ODXnjqnlrrYgODUAAABVAAAAAAAAAAgAAAAAAAAAtwAJCXBsYXllcv44NueOqeWutiA4NgAAAFYAAAAAAAAABwAAAAAAAAC5AAkJcGxheWVy/jg3546p5a62IDg3AAAAVwAAAAAAAAAGAAAAAAAAALsACQlwbGF5ZXL+ODjnjqnlrrYgODgAAABYAAAAAAAAAAUAAAAAAAAAvQAJCXBsYXllcv44OeeOqeWutiA4OQ=="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w208', 0, 0, 1, 1, '{"Group":"level:1/1","Written":208,"Records":"AAAAWQAAAAAAAAAEAAAAAAAAAMAACQlwbGF5ZXL+OTDnjqnlrrYgOTAAAABaAAAAAAAAAAoAAAAAAAAAwgAJCXBsYXllcv45MeeOqeWutiA5MQAAAFsAAAAAAAAACQAAAAAAAADEAAkJcGxheWVy/jky546p5a62IDkyAAAAXAAAAAAAAAAIAAAAAAAAAMYACQlwbGF5ZXL+OTPnjqnlrrYgOTMAAABdAAAAAAAAAAcAAAAAAAAAyAAJCXBsYXllcv45NOeOqeWutiA5NAAAAF4AAAAAAAAABgAAAAAAAADKAAkJcGxheWVy/jk1546p5a62IDk1AAAAXwAAAAAAAAAFAAAAAAAAAMwACQlwbGF5ZXL+OTbnjqnlrrYgOTYAAABgAAAAAAAAAAQAAAAAAAAAzwAJCXBsYXllcv45N+eOqeWutiA5Nw=="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w225', 0, 0, 1, 1, '{"Group":"level:1/1","Written":225,"Records":"AAAAYQAAAAAAAAAKAAAAAAAAANIACQlwbGF5ZXL+OTjnjqnlrrYgOTgAAABiAAAAAAAAAAkAAAAAAAAA1AAJCXBsYXllcv45OeeOqeWutiA5OQAAAGMAAAAAAAAACAAAAAAAAADWAAoKcGxheWVy/jEwMOeOqeWutiAxMDAAAABkAAAAAAAAAAcAAAAAAAAA2AAKCnBsYXllcv4xMDHnjqnlrrYgMTAxAAAAZQAAAAAAAAAGAAAAAAAAANoACgpwbGF5ZXL+MTAy546p5a62IDEwMgAAAGYAAAAAAAAABQAAAAAAAADcAAoKcGxheWVy/jEwM+eOqeWutiAxMDMAAABnAAAAAAAAAAQAAAAAAAAA3gAKCnBsYXllcv4xMDTnjqnlrrYgMTA0AAAAaAAAAAAAAAAKAAAAAAAAAOAACgpwbGF5ZXL+MTA1546p5a62IDEwNQ=="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w242', 0, 0, 1, 1, '{"Group":"level:1/1","Written":242,"Records":"AAAAaQAAAAAAAAAJAAAAAAAAAOMACgpwbGF5ZXL+MTA2546p5a62IDEwNgAAAGoAAAAAAAAACAAAAAAAAADlAAoKcGxheWVy/jEwN+eOqeWutiAxMDcAAABrAAAAAAAAAAcAAAAAAAAA5wAKCnBsYXllcv4xMDjnjqnlrrYgMTA4AAAAbAAAAAAAAAAGAAAAAAAAAOkACgpwbGF5ZXL+MTA5546p5a62IDEwOQAAAG0AAAAAAAAABQAAAAAAAADrAAoKcGxheWVy/jExMOeOqeWutiAxMTAAAABuAAAAAAAAAAQAAAAAAAAA7QAKCnBsYXllcv4xMTHnjqnlrrYgMTExAAAAbwAAAAAAAAAKAAAAAAAAAO8ACgpwbGF5ZXL+MTEy546p5a62IDExMgAAAHAAAAAAAAAACQAAAAAAAADxAAoKcGxheWVy/jExM+eOqeWutiAxMTM="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w259', 0, 0, 1, 1, '{"Group":"level:1/1","Written":259,"Records":"AAAAcQAAAAAAAAAIAAAAAAAAAPQACgpwbGF5ZXL+MTE0546p5a62IDExNAAAAHIAAAAAAAAABwAAAAAAAAD2AAoKcGxheWVy/jExNeeOqeWutiAxMTUAAABzAAAAAAAAAAYAAAAAAAAA+AAKCnBsYXllcv4xMTbnjqnlrrYgMTE2AAAAdAAAAAAAAAAFAAAAAAAAAPoACgpwbGF5ZXL+MTE3546p5a62IDExNwAAAHUAAAAAAAAABAAAAAAAAAD8AAoKcGxheWVy/jExOOeOqeWutiAxMTgAAAB2AAAAAAAAAAoAAAAAAAAA/gAKCnBsYXllcv4xMTnnjqnlrrYgMTE5AAAAdwAAAAAAAAAJAAAAAAAAAQAACgpwbGF5ZXL+MTIw546p5a62IDEyMAAAAHgAAAAAAAAACAAAAAAAAAECAAoKcGxheWVy/jEyMeeOqeWutiAxMjE="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w277', 0, 0, 1, 1, '{"Group":"level:1/1","Written":277,"Records":"AAAAeQAAAAAAAAAHAAAAAAAAAQUACgpwbGF5ZXL+MTIy546p5a62IDEyMgAAAHoAAAAAAAAABgAAAAAAAAEHAAoKcGxheWVy/jEyM+eOqeWutiAxMjMAAAB7AAAAAAAAAAUAAAAAAAABCQAKCnBsYXllcv4xMjTnjqnlrrYgMTI0AAAAfAAAAAAAAAAEAAAAAAAAAQsACgpwbGF5ZXL+MTI1546p5a62IDEyNQAAAH0AAAAAAAAACgAAAAAAAAENAAoKcGxheWVy/jEyNueOqeWutiAxMjYAAAB+AAAAAAAAAAkAAAAAAAABDwAKCnBsYXllcv4xMjfnjqnlrrYgMTI3AAAAfwAAAAAAAAAIAAAAAAAAAREACgpwbGF5ZXL+MTI4546p5a62IDEyOAAAAIAAAAAAAAAABwAAAAAAAAEUAAoKcGxheWVy/jEyOeeOqeWutiAxMjk="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w294', 0, 0, 1, 1, '{"Group":"level:1/1","Written":294,"Records":"AAAAgQAAAAAAAAAGAAAAAAAAARcACgpwbGF5ZXL+MTMw546p5a62IDEzMAAAAIIAAAAAAAAABQAAAAAAAAEZAAoKcGxheWVy/jEzMeeOqeWutiAxMzEAAACDAAAAAAAAAAQAAAAAAAABGwAKCnBsYXllcv4xMzLnjqnlrrYgMTMyAAAAhAAAAAAAAAAKAAAAAAAAAR0ACgpwbGF5ZXL+MTMz546p5a62IDEzMwAAAIUAAAAAAAAACQAAAAAAAAEfAAoKcGxheWVy/jEzNOeOqeWutiAxMzQAAACGAAAAAAAAAAgAAAAAAAABIQAKCnBsYXllcv4xMzXnjqnlrrYgMTM1AAAAhwAAAAAAAAAHAAAAAAAAASMACgpwbGF5ZXL+MTM2546p5a62IDEzNgAAAIgAAAAAAAAABgAAAAAAAAElAAoKcGxheWVy/jEzN+eOqeWutiAxMzc="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w311', 0, 0, 1, 1, '{"Group":"level:1/1","Written":311,"Records":"AAAAiQAAAAAAAAAFAAAAAAAAASgACgpwbGF5ZXL+MTM4546p5a62IDEzOAAAAIoAAAAAAAAABAAAAAAAAAEqAAoKcGxheWVy/jEzOeeOqeWutiAxMzkAAACLAAAAAAAAAAoAAAAAAAABLAAKCnBsYXllcv4xNDDnjqnlrrYgMTQwAAAAjAAAAAAAAAAJAAAAAAAAAS4ACgpwbGF5ZXL+MTQx546p5a62IDE0MQAAAI0AAAAAAAAACAAAAAAAAAEwAAoKcGxheWVy/jE0MueOqeWutiAxNDIAAACOAAAAAAAAAAcAAAAAAAABMgAKCnBsYXllcv4xNDPnjqnlrrYgMTQzAAAAjwAAAAAAAAAGAAAAAAAAATQACgpwbGF5ZXL+MTQ0546p5a62IDE0NAAAAJAAAAAAAAAABQAAAAAAAAE2AAoKcGxheWVy/jE0NeeOqeWutiAxNDU="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w328', 0, 0, 1, 1, '{"Group":"level:1/1","Written":328,"Records":"AAAAkQAAAAAAAAAEAAAAAAAAATkACgpwbGF5ZXL+MTQ2546p5a62IDE0NgAAAJIAAAAAAAAACgAAAAAAAAE7AAoKcGxheWVy/jE0N+eOqeWutiAxNDcAAACTAAAAAAAAAAkAAAAAAAABPQAKCnBsYXllcv4xNDjnjqnlrrYgMTQ4AAAAlAAAAAAAAAAIAAAAAAAAAT8ACgpwbGF5ZXL+MTQ5546p5a62IDE0OQAAAJUAAAAAAAAABwAAAAAAAAFBAAoKcGxheWVy/jE1MOeOqeWutiAxNTAAAACWAAAAAAAAAAYAAAAAAAABQwAKCnBsYXllcv4xNTHnjqnlrrYgMTUxAAAAlwAAAAAAAAAFAAAAAAAAAUUACgpwbGF5ZXL+MTUy546p5a62IDE1MgAAAJgAAAAAAAAABAAAAAAAAAFHAAoKcGxheWVy/jE1M+eOqeWutiAxNTM="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w346', 0, 0, 1, 1, '{"Group":"level:1/1","Written":346,"Records":"AAAAmQAAAAAAAAAKAAAAAAAAAUoACgpwbGF5ZXL+MTU0546p5a62IDE1NAAAAJoAAAAAAAAACQAAAAAAAAFMAAoKcGxheWVy/jE1NeeOqeWutiAxNTUAAACbAAAAAAAAAAgAAAAAAAABTgAKCnBsYXllcv4xNTbnjqnlrrYgMTU2AAAAnAAAAAAAAAAHAAAAAAAAAVAACgpwbGF5ZXL+MTU3546p5a62IDE1NwAAAJ0AAAAAAAAABgAAAAAAAAFSAAoKcGxheWVy/jE1OOeOqeWutiAxNTgAAACeAAAAAAAAAAUAAAAAAAABVAAKCnBsYXllcv4xNTnnjqnlrrYgMTU5AAAAnwAAAAAAAAAEAAAAAAAAAVYACgpwbGF5ZXL+MTYw546p5a62IDE2MAAAAKAAAAAAAAAACgAAAAAAAAFZAAoKcGxheWVy/jE2MeeOqeWutiAxNjE="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w363', 0, 0, 1, 1, '{"Group":"level:1/1","Written":363,"Records":"AAAAoQAAAAAAAAAJAAAAAAAAAVwACgpwbGF5ZXL+MTYy546p5a62IDE2MgAAAKIAAAAAAAAACAAAAAAAAAFeAAoKcGxheWVy/jE2M+eOqeWutiAxNjMAAACjAAAAAAAAAAcAAAAAAAABYAAKCnBsYXllcv4xNjTnjqnlrrYgMTY0AAAApAAAAAAAAAAGAAAAAAAAAWIACgpwbGF5ZXL+MTY1546p5a62IDE2NQAAAKUAAAAAAAAABQAAAAAAAAFkAAoKcGxheWVy/jE2NueOqeWutiAxNjYAAACmAAAAAAAAAAQAAAAAAAABZgAKCnBsYXllcv4xNjfnjqnlrrYgMTY3AAAApwAAAAAAAAAKAAAAAAAAAWgACgpwbGF5ZXL+MTY4546p5a62IDE2OAAAAKgAAAAAAAAACQAAAAAAAAFqAAoKcGxheWVy/jE2OeeOqeWutiAxNjk="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w380', 0, 0, 1, 1, '{"Group":"level:1/1","Written":380,"Records":"AAAAqQAAAAAAAAAIAAAAAAAAAW0ACgpwbGF5ZXL+MTcw546p5a62IDE3MAAAAKoAAAAAAAAABwAAAAAAAAFvAAoKcGxheWVy/jE3MeeOqeWutiAxNzEAAACrAAAAAAAAAAYAAAAAAAABcQAKCnBsYXllcv4xNzLnjqnlrrYgMTcyAAAArAAAAAAAAAAFAAAAAAAAAXMACgpwbGF5ZXL+MTcz546p5a62IDE3MwAAAK0AAAAAAAAABAAAAAAAAAF1AAoKcGxheWVy/jE3NOeOqeWutiAxNzQAAACuAAAAAAAAAAoAAAAAAAABdwAKCnBsYXllcv4xNzXnjqnlrrYgMTc1AAAArwAAAAAAAAAJAAAAAAAAAXkACgpwbGF5ZXL+MTc2546p5a62IDE3NgAAALAAAAAAAAAACAAAAAAAAAF7AAoKcGxheWVy/jE3N+eOqeWutiAxNzc="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w397', 0, 0, 1, 1, '{"Group":"level:1/1","Written":397,"Records":"AAAAsQAAAAAAAAAHAAAAAAAAAX4ACgpwbGF5ZXL+MTc4546p5a62IDE3OAAAALIAAAAAAAAABgAAAAAAAAGAAAoKcGxheWVy/jE3OeeOqeWutiAxNzkAAACzAAAAAAAAAAUAAAAAAAABggAKCnBsYXllcv4xODDnjqnlrrYgMTgwAAAAtAAAAAAAAAAEAAAAAAAAAYQACgpwbGF5ZXL+MTgx546p5a62IDE4MQAAALUAAAAAAAAACgAAAAAAAAGGAAoKcGxheWVy/jE4MueOqeWutiAxODIAAAC2AAAAAAAAAAkAAAAAAAABiAAKCnBsYXllcv4xODPnjqnlrrYgMTgzAAAAtwAAAAAAAAAIAAAAAAAAAYoACgpwbGF5ZXL+MTg0546p5a62IDE4NAAAALgAAAAAAAAABwAAAAAAAAGMAAoKcGxheWVy/jE4NeeOqeWutiAxODU="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w415', 0, 0, 1, 1, '{"Group":"level:1/1","Written":415,"Records":"AAAAuQAAAAAAAAAGAAAAAAAAAY8ACgpwbGF5ZXL+MTg2546p5a62IDE4NgAAALoAAAAAAAAABQAAAAAAAAGRAAoKcGxheWVy/jE4N+eOqeWutiAxODcAAAC7AAAAAAAAAAQAAAAAAAABkwAKCnBsYXllcv4xODjnjqnlrrYgMTg4AAAAvAAAAAAAAAAKAAAAAAAAAZUACgpwbGF5ZXL+MTg5546p5a62IDE4OQAAAL0AAAAAAAAACQAAAAAAAAGXAAoKcGxheWVy/jE5MOeOqeWutiAxOTAAAAC+AAAAAAAAAAgAAAAAAAABmQAKCnBsYXllcv4xOTHnjqnlrrYgMTkxAAAAvwAAAAAAAAAHAAAAAAAAAZsACgpwbGF5ZXL+MTky546p5a62IDE5MgAAAMAAAAAAAAAABgAAAAAAAAGeAAoKcGxheWVy/jE5M+eOqeWutiAxOTM="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w432', 0, 0, 1, 1, '{"Group":"level:1/1","Written":432,"Records":"AAAAwQAAAAAAAAAFAAAAAAAAAaEACgpwbGF5ZXL+MTk0546p5a62IDE5NAAAAMIAAAAAAAAABAAAAAAAAAGjAAoKcGxheWVy/jE5NeeOqeWutiAxOTUAAADDAAAAAAAAAAoAAAAAAAABpQAKCnBsYXllcv4xOTbnjqnlrrYgMTk2AAAAxAAAAAAAAAAJAAAAAAAAAacACgpwbGF5ZXL+MTk3546p5a62IDE5NwAAAMUAAAAAAAAACAAAAAAAAAGpAAoKcGxheWVy/jE5OOeOqeWutiAxOTgAAADGAAAAAAAAAAcAAAAAAAABqwAKCnBsYXllcv4xOTnnjqnlrrYgMTk5AAAAxwAAAAAAAAAGAAAAAAAAAa0ACgpwbGF5ZXL+MjAw546p5a62IDIwMAAAAMgAAAAAAAAABQAAAAAAAAGvAAoKcGxheWVy/jIwMeeOqeWutiAyMDE="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w449', 0, 0, 1, 1, '{"Group":"level:1/1","Written":449,"Records":"AAAAyQAAAAAAAAAEAAAAAAAAAbIACgpwbGF5ZXL+MjAy546p5a62IDIwMgAAAMoAAAAAAAAACgAAAAAAAAG0AAoKcGxheWVy/jIwM+eOqeWutiAyMDMAAADLAAAAAAAAAAkAAAAAAAABtgAKCnBsYXllcv4yMDTnjqnlrrYgMjA0AAAAzAAAAAAAAAAIAAAAAAAAAbgACgpwbGF5ZXL+MjA1546p5a62IDIwNQAAAM0AAAAAAAAABwAAAAAAAAG6AAoKcGxheWVy/jIwNueOqeWutiAyMDYAAADOAAAAAAAAAAYAAAAAAAABvAAKCnBsYXllcv4yMDfnjqnlrrYgMjA3AAAAzwAAAAAAAAAFAAAAAAAAAb4ACgpwbGF5ZXL+MjA4546p5a62IDIwOAAAANAAAAAAAAAABAAAAAAAAAHAAAoKcGxheWVy/jIwOeeOqeWutiAyMDk="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w466', 0, 0, 1, 1, '{"Group":"level:1/1","Written":466,"Records":"AAAA0QAAAAAAAAAKAAAAAAAAAcMACgpwbGF5ZXL+MjEw546p5a62IDIxMAAAANIAAAAAAAAACQAAAAAAAAHFAAoKcGxheWVy/jIxMeeOqeWutiAyMTEAAADTAAAAAAAAAAgAAAAAAAABxwAKCnBsYXllcv4yMTLnjqnlrrYgMjEyAAAA1AAAAAAAAAAHAAAAAAAAAckACgpwbGF5ZXL+MjEz546p5a62IDIxMwAAANUAAAAAAAAABgAAAAAAAAHLAAoKcGxheWVy/jIxNOeOqeWutiAyMTQAAADWAAAAAAAAAAUAAAAAAAABzQAKCnBsYXllcv4yMTXnjqnlrrYgMjE1AAAA1wAAAAAAAAAEAAAAAAAAAc8ACgpwbGF5ZXL+MjE2546p5a62IDIxNgAAANgAAAAAAAAACgAAAAAAAAHRAAoKcGxheWVy/jIxN+eOqeWutiAyMTc="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w484', 0, 0, 1, 1, '{"Group":"level:1/1","Written":484,"Records":"AAAA2QAAAAAAAAAJAAAAAAAAAdQACgpwbGF5ZXL+MjE4546p5a62IDIxOAAAANoAAAAAAAAACAAAAAAAAAHWAAoKcGxheWVy/jIxOeeOqeWutiAyMTkAAADbAAAAAAAAAAcAAAAAAAAB2AAKCnBsYXllcv4yMjDnjqnlrrYgMjIwAAAA3AAAAAAAAAAGAAAAAAAAAdoACgpwbGF5ZXL+MjIx546p5a62IDIyMQAAAN0AAAAAAAAABQAAAAAAAAHcAAoKcGxheWVy/jIyMueOqeWutiAyMjIAAADeAAAAAAAAAAQAAAAAAAAB3gAKCnBsYXllcv4yMjPnjqnlrrYgMjIzAAAA3wAAAAAAAAAKAAAAAAAAAeAACgpwbGF5ZXL+MjI0546p5a62IDIyNAAAAOAAAAAAAAAACQAAAAAAAAHjAAoKcGxheWVy/jIyNeeOqeWutiAyMjU="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w501', 0, 0, 1, 1, '{"Group":"level:1/1","Written":501,"Records":"AAAA4QAAAAAAAAAIAAAAAAAAAeYACgpwbGF5ZXL+MjI2546p5a62IDIyNgAAAOIAAAAAAAAABwAAAAAAAAHoAAoKcGxheWVy/jIyN+eOqeWutiAyMjcAAADjAAAAAAAAAAYAAAAAAAAB6gAKCnBsYXllcv4yMjjnjqnlrrYgMjI4AAAA5AAAAAAAAAAFAAAAAAAAAewACgpwbGF5ZXL+MjI5546p5a62IDIyOQAAAOUAAAAAAAAABAAAAAAAAAHuAAoKcGxheWVy/jIzMOeOqeWutiAyMzAAAADmAAAAAAAAAAoAAAAAAAAB8AAKCnBsYXllcv4yMzHnjqnlrrYgMjMxAAAA5wAAAAAAAAAJAAAAAAAAAfIACgpwbGF5ZXL+MjMy546p5a62IDIzMgAAAOgAAAAAAAAACAAAAAAAAAH0AAoKcGxheWVy/jIzM+eOqeWutiAyMzM="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w518', 0, 0, 1, 1, '{"Group":"level:1/1","Written":518,"Records":"AAAA6QAAAAAAAAAHAAAAAAAAAfcACgpwbGF5ZXL+MjM0546p5a62IDIzNAAAAOoAAAAAAAAABgAAAAAAAAH5AAoKcGxheWVy/jIzNeeOqeWutiAyMzUAAADrAAAAAAAAAAUAAAAAAAAB+wAKCnBsYXllcv4yMzbnjqnlrrYgMjM2AAAA7AAAAAAAAAAEAAAAAAAAAf0ACgpwbGF5ZXL+MjM3546p5a62IDIzNwAAAO0AAAAAAAAACgAAAAAAAAH/AAoKcGxheWVy/jIzOOeOqeWutiAyMzgAAADuAAAAAAAAAAkAAAAAAAACAQAKCnBsYXllcv4yMznnjqnlrrYgMjM5AAAA7wAAAAAAAAAIAAAAAAAAAgMACgpwbGF5ZXL+MjQw546p5a62IDI0MAAAAPAAAAAAAAAABwAAAAAAAAIFAAoKcGxheWVy/jI0MeeOqeWutiAyNDE="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w535', 0, 0, 1, 1, '{"Group":"level:1/1","Written":535,"Records":"AAAA8QAAAAAAAAAGAAAAAAAAAggACgpwbGF5ZXL+MjQy546p5a62IDI0MgAAAPIAAAAAAAAABQAAAAAAAAIKAAoKcGxheWVy/jI0M+eOqeWutiAyNDMAAADzAAAAAAAAAAQAAAAAAAACDAAKCnBsYXllcv4yNDTnjqnlrrYgMjQ0AAAA9AAAAAAAAAAKAAAAAAAAAg4ACgpwbGF5ZXL+MjQ1546p5a62IDI0NQAAAPUAAAAAAAAACQAAAAAAAAIQAAoKcGxheWVy/jI0NueOqeWutiAyNDYAAAD2AAAAAAAAAAgAAAAAAAACEgAKCnBsYXllcv4yNDfnjqnlrrYgMjQ3AAAA9wAAAAAAAAAHAAAAAAAAAhQACgpwbGF5ZXL+MjQ4546p5a62IDI0OAAAAPgAAAAAAAAABgAAAAAAAAIWAAoKcGxheWVy/jI0OeeOqeWutiAyNDk="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w553', 0, 0, 1, 1, '{"Group":"level:1/1","Written":553,"Records":"AAAA+QAAAAAAAAAFAAAAAAAAAhkACgpwbGF5ZXL+MjUw546p5a62IDI1MAAAAPoAAAAAAAAABAAAAAAAAAIbAAoKcGxheWVy/jI1MeeOqeWutiAyNTEAAAD7AAAAAAAAAAoAAAAAAAACHQAKCnBsYXllcv4yNTLnjqnlrrYgMjUyAAAA/AAAAAAAAAAJAAAAAAAAAh8ACgpwbGF5ZXL+MjUz546p5a62IDI1MwAAAP0AAAAAAAAACAAAAAAAAAIhAAoKcGxheWVy/jI1NOeOqeWutiAyNTQAAAD+AAAAAAAAAAcAAAAAAAACIwAKCnBsYXllcv4yNTXnjqnlrrYgMjU1AAAA/wAAAAAAAAAGAAAAAAAAAiUACgpwbGF5ZXL+MjU2546p5a62IDI1NgAAAQAAAAAAAAAABQAAAAAAAAIoAAoKcGxheWVy/jI1N+eOqeWutiAyNTc="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w570', 0, 0, 1, 1, '{"Group":"level:1/1","Written":570,"Records":"AAABAQAAAAAAAAAEAAAAAAAAAisACgpwbGF5ZXL+MjU4546p5a62IDI1OAAAAQIAAAAAAAAACgAAAAAAAAItAAoKcGxheWVy/jI1OeeOqeWutiAyNTkAAAEDAAAAAAAAAAkAAAAAAAACLwAKCnBsYXllcv4yNjDnjqnlrrYgMjYwAAABBAAAAAAAAAAIAAAAAAAAAjEACgpwbGF5ZXL+MjYx546p5a62IDI2MQAAAQUAAAAAAAAABwAAAAAAAAIzAAoKcGxheWVy/jI2MueOqeWutiAyNjIAAAEGAAAAAAAAAAYAAAAAAAACNQAKCnBsYXllcv4yNjPnjqnlrrYgMjYzAAABBwAAAAAAAAAFAAAAAAAAAjcACgpwbGF5ZXL+MjY0546p5a62IDI2NAAAAQgAAAAAAAAABAAAAAAAAAI5AAoKcGxheWVy/jI2NeeOqeWutiAyNjU="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w587', 0, 0, 1, 1, '{"Group":"level:1/1","Written":587,"Records":"AAABCQAAAAAAAAAKAAAAAAAAAjwACgpwbGF5ZXL+MjY2546p5a62IDI2NgAAAQoAAAAAAAAACQAAAAAAAAI+AAoKcGxheWVy/jI2N+eOqeWutiAyNjcAAAELAAAAAAAAAAgAAAAAAAACQAAKCnBsYXllcv4yNjjnjqnlrrYgMjY4AAABDAAAAAAAAAAHAAAAAAAAAkIACgpwbGF5ZXL+MjY5546p5a62IDI2OQAAAQ0AAAAAAAAABgAAAAAAAAJEAAoKcGxheWVy/jI3MOeOqeWutiAyNzAAAAEOAAAAAAAAAAUAAAAAAAACRgAKCnBsYXllcv4yNzHnjqnlrrYgMjcxAAABDwAAAAAAAAAEAAAAAAAAAkgACgpwbGF5ZXL+Mjcy546p5a62IDI3MgAAARAAAAAAAAAACgAAAAAAAAJKAAoKcGxheWVy/jI3M+eOqeWutiAyNzM="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w604', 0, 0, 1, 1, '{"Group":"level:1/1","Written":604,"Records":"AAABEQAAAAAAAAAJAAAAAAAAAk0ACgpwbGF5ZXL+Mjc0546p5a62IDI3NAAAARIAAAAAAAAACAAAAAAAAAJPAAoKcGxheWVy/jI3NeeOqeWutiAyNzUAAAETAAAAAAAAAAcAAAAAAAACUQAKCnBsYXllcv4yNzbnjqnlrrYgMjc2AAABFAAAAAAAAAAGAAAAAAAAAlMACgpwbGF5ZXL+Mjc3546p5a62IDI3NwAAARUAAAAAAAAABQAAAAAAAAJVAAoKcGxheWVy/jI3OOeOqeWutiAyNzgAAAEWAAAAAAAAAAQAAAAAAAACVwAKCnBsYXllcv4yNznnjqnlrrYgMjc5AAABFwAAAAAAAAAKAAAAAAAAAlkACgpwbGF5ZXL+Mjgw546p5a62IDI4MAAAARgAAAAAAAAACQAAAAAAAAJbAAoKcGxheWVy/jI4MeeOqeWutiAyODE="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w622', 0, 0, 1, 1, '{"Group":"level:1/1","Written":622,"Records":"AAABGQAAAAAAAAAIAAAAAAAAAl4ACgpwbGF5ZXL+Mjgy546p5a62IDI4MgAAARoAAAAAAAAABwAAAAAAAAJgAAoKcGxheWVy/jI4M+eOqeWutiAyODMAAAEbAAAAAAAAAAYAAAAAAAACYgAKCnBsYXllcv4yODTnjqnlrrYgMjg0AAABHAAAAAAAAAAFAAAAAAAAAmQACgpwbGF5ZXL+Mjg1546p5a62IDI4NQAAAR0AAAAAAAAABAAAAAAAAAJmAAoKcGxheWVy/jI4NueOqeWutiAyODYAAAEeAAAAAAAAAAoAAAAAAAACaAAKCnBsYXllcv4yODfnjqnlrrYgMjg3AAABHwAAAAAAAAAJAAAAAAAAAmoACgpwbGF5ZXL+Mjg4546p5a62IDI4OAAAASAAAAAAAAAACAAAAAAAAAJtAAoKcGxheWVy/jI4OeeOqeWutiAyODk="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w639', 0, 0, 1, 1, '{"Group":"level:1/1","Written":639,"Records":"AAABIQAAAAAAAAAHAAAAAAAAAnAACgpwbGF5ZXL+Mjkw546p5a62IDI5MAAAASIAAAAAAAAABgAAAAAAAAJyAAoKcGxheWVy/jI5MeeOqeWutiAyOTEAAAEjAAAAAAAAAAUAAAAAAAACdAAKCnBsYXllcv4yOTLnjqnlrrYgMjkyAAABJAAAAAAAAAAEAAAAAAAAAnYACgpwbGF5ZXL+Mjkz546p5a62IDI5MwAAASUAAAAAAAAACgAAAAAAAAJ4AAoKcGxheWVy/jI5NOeOqeWutiAyOTQAAAEmAAAAAAAAAAkAAAAAAAACegAKCnBsYXllcv4yOTXnjqnlrrYgMjk1AAABJwAAAAAAAAAIAAAAAAAAAnwACgpwbGF5ZXL+Mjk2546p5a62IDI5NgAAASgAAAAAAAAABwAAAAAAAAJ+AAoKcGxheWVy/jI5N+eOqeWutiAyOTc="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w656', 0, 0, 1, 1, '{"Group":"level:1/1","Written":656,"Records":"AAABKQAAAAAAAAAGAAAAAAAAAoEACgpwbGF5ZXL+Mjk4546p5a62IDI5OAAAASoAAAAAAAAABQAAAAAAAAKDAAoKcGxheWVy/jI5OeeOqeWutiAyOTkAAAErAAAAAAAAAAQAAAAAAAAChQAKCnBsYXllcv4zMDDnjqnlrrYgMzAwAAABLAAAAAAAAAAKAAAAAAAAAocACgpwbGF5ZXL+MzAx546p5a62IDMwMQAAAS0AAAAAAAAACQAAAAAAAAKJAAoKcGxheWVy/jMwMueOqeWutiAzMDIAAAEuAAAAAAAAAAgAAAAAAAACiwAKCnBsYXllcv4zMDPnjqnlrrYgMzAzAAABLwAAAAAAAAAHAAAAAAAAAo0ACgpwbGF5ZXL+MzA0546p5a62IDMwNAAAATAAAAAAAAAABgAAAAAAAAKPAAoKcGxheWVy/jMwNeeOqeWutiAzMDU="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w673', 0, 0, 1, 1, '{"Group":"level:1/1","Written":673,"Records":"AAABMQAAAAAAAAAFAAAAAAAAApIACgpwbGF5ZXL+MzA2546p5a62IDMwNgAAATIAAAAAAAAABAAAAAAAAAKUAAoKcGxheWVy/jMwN+eOqeWutiAzMDcAAAEzAAAAAAAAAAoAAAAAAAAClgAKCnBsYXllcv4zMDjnjqnlrrYgMzA4AAABNAAAAAAAAAAJAAAAAAAAApgACgpwbGF5ZXL+MzA5546p5a62IDMwOQAAATUAAAAAAAAACAAAAAAAAAKaAAoKcGxheWVy/jMxMOeOqeWutiAzMTAAAAE2AAAAAAAAAAcAAAAAAAACnAAKCnBsYXllcv4zMTHnjqnlrrYgMzExAAABNwAAAAAAAAAGAAAAAAAAAp4ACgpwbGF5ZXL+MzEy546p5a62IDMxMgAAATgAAAAAAAAABQAAAAAAAAKgAAoKcGxheWVy/jMxM+eOqeWutiAzMTM="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w691', 0, 0, 1, 1, '{"Group":"level:1/1","Written":691,"Records":"AAABOQAAAAAAAAAEAAAAAAAAAqMACgpwbGF5ZXL+MzE0546p5a62IDMxNAAAAToAAAAAAAAACgAAAAAAAAKlAAoKcGxheWVy/jMxNeeOqeWutiAzMTUAAAE7AAAAAAAAAAkAAAAAAAACpwAKCnBsYXllcv4zMTbnjqnlrrYgMzE2AAABPAAAAAAAAAAIAAAAAAAAAqkACgpwbGF5ZXL+MzE3546p5a62IDMxNwAAAT0AAAAAAAAABwAAAAAAAAKrAAoKcGxheWVy/jMxOOeOqeWutiAzMTgAAAE+AAAAAAAAAAYAAAAAAAACrQAKCnBsYXllcv4zMTnnjqnlrrYgMzE5AAABPwAAAAAAAAAFAAAAAAAAAq8ACgpwbGF5ZXL+MzIw546p5a62IDMyMAAAAUAAAAAAAAAABAAAAAAAAAKyAAoKcGxheWVy/jMyMeeOqeWutiAzMjE="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w708', 0, 0, 1, 1, '{"Group":"level:1/1","Written":708,"Records":"AAABQQAAAAAAAAAKAAAAAAAAArUACgpwbGF5ZXL+MzIy546p5a62IDMyMgAAAUIAAAAAAAAACQAAAAAAAAK3AAoKcGxheWVy/jMyM+eOqeWutiAzMjMAAAFDAAAAAAAAAAgAAAAAAAACuQAKCnBsYXllcv4zMjTnjqnlrrYgMzI0AAABRAAAAAAAAAAHAAAAAAAAArsACgpwbGF5ZXL+MzI1546p5a62IDMyNQAAAUUAAAAAAAAABgAAAAAAAAK9AAoKcGxheWVy/jMyNueOqeWutiAzMjYAAAFGAAAAAAAAAAUAAAAAAAACvwAKCnBsYXllcv4zMjfnjqnlrrYgMzI3AAABRwAAAAAAAAAEAAAAAAAAAsEACgpwbGF5ZXL+MzI4546p5a62IDMyOAAAAUgAAAAAAAAACgAAAAAAAALDAAoKcGxheWVy/jMyOeeOqeWutiAzMjk="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w725', 0, 0, 1, 1, '{"Group":"level:1/1","Written":725,"Records":"AAABSQAAAAAAAAAJAAAAAAAAAsYACgpwbGF5ZXL+MzMw546p5a62IDMzMAAAAUoAAAAAAAAACAAAAAAAAALIAAoKcGxheWVy/jMzMeeOqeWutiAzMzEAAAFLAAAAAAAAAAcAAAAAAAACygAKCnBsYXllcv4zMzLnjqnlrrYgMzMyAAABTAAAAAAAAAAGAAAAAAAAAswACgpwbGF5ZXL+MzMz546p5a62IDMzMwAAAU0AAAAAAAAABQAAAAAAAALOAAoKcGxheWVy/jMzNOeOqeWutiAzMzQAAAFOAAAAAAAAAAQAAAAAAAAC0AAKCnBsYXllcv4zMzXnjqnlrrYgMzM1AAABTwAAAAAAAAAKAAAAAAAAAtIACgpwbGF5ZXL+MzM2546p5a62IDMzNgAAAVAAAAAAAAAACQAAAAAAAALUAAoKcGxheWVy/jMzN+eOqeWutiAzMzc="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w742', 0, 0, 1, 1, '{"Group":"level:1/1","Written":742,"Records":"AAABUQAAAAAAAAAIAAAAAAAAAtcACgpwbGF5ZXL+MzM4546p5a62IDMzOAAAAVIAAAAAAAAABwAAAAAAAALZAAoKcGxheWVy/jMzOeeOqeWutiAzMzkAAAFTAAAAAAAAAAYAAAAAAAAC2wAKCnBsYXllcv4zNDDnjqnlrrYgMzQwAAABVAAAAAAAAAAFAAAAAAAAAt0ACgpwbGF5ZXL+MzQx546p5a62IDM0MQAAAVUAAAAAAAAABAAAAAAAAALfAAoKcGxheWVy/jM0MueOqeWutiAzNDIAAAFWAAAAAAAAAAoAAAAAAAAC4QAKCnBsYXllcv4zNDPnjqnlrrYgMzQzAAABVwAAAAAAAAAJAAAAAAAAAuMACgpwbGF5ZXL+MzQ0546p5a62IDM0NAAAAVgAAAAAAAAACAAAAAAAAALlAAoKcGxheWVy/jM0NeeOqeWutiAzNDU="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w760', 0, 0, 1, 1, '{"Group":"level:1/1","Written":760,"Records":"AAABWQAAAAAAAAAHAAAAAAAAAugACgpwbGF5ZXL+MzQ2546p5a62IDM0NgAAAVoAAAAAAAAABgAAAAAAAALqAAoKcGxheWVy/jM0N+eOqeWutiAzNDcAAAFbAAAAAAAAAAUAAAAAAAAC7AAKCnBsYXllcv4zNDjnjqnlrrYgMzQ4AAABXAAAAAAAAAAEAAAAAAAAAu4ACgpwbGF5ZXL+MzQ5546p5a62IDM0OQAAAV0AAAAAAAAACgAAAAAAAALwAAoKcGxheWVy/jM1MOeOqeWutiAzNTAAAAFeAAAAAAAAAAkAAAAAAAAC8gAKCnBsYXllcv4zNTHnjqnlrrYgMzUxAAABXwAAAAAAAAAIAAAAAAAAAvQACgpwbGF5ZXL+MzUy546p5a62IDM1MgAAAWAAAAAAAAAABwAAAAAAAAL3AAoKcGxheWVy/jM1M+eOqeWutiAzNTM="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w777', 0, 0, 1, 1, '{"Group":"level:1/1","Written":777,"Records":"AAABYQAAAAAAAAAGAAAAAAAAAvoACgpwbGF5ZXL+MzU0546p5a62IDM1NAAAAWIAAAAAAAAABQAAAAAAAAL8AAoKcGxheWVy/jM1NeeOqeWutiAzNTUAAAFjAAAAAAAAAAQAAAAAAAAC/gAKCnBsYXllcv4zNTbnjqnlrrYgMzU2AAABZAAAAAAAAAAKAAAAAAAAAwAACgpwbGF5ZXL+MzU3546p5a62IDM1NwAAAWUAAAAAAAAACQAAAAAAAAMCAAoKcGxheWVy/jM1OOeOqeWutiAzNTgAAAFmAAAAAAAAAAgAAAAAAAADBAAKCnBsYXllcv4zNTnnjqnlrrYgMzU5AAABZwAAAAAAAAAHAAAAAAAAAwYACgpwbGF5ZXL+MzYw546p5a62IDM2MAAAAWgAAAAAAAAABgAAAAAAAAMIAAoKcGxheWVy/jM2MeeOqeWutiAzNjE="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w794', 0, 0, 1, 1, '{"Group":"level:1/1","Written":794,"Records":"AAABaQAAAAAAAAAFAAAAAAAAAwsACgpwbGF5ZXL+MzYy546p5a62IDM2MgAAAWoAAAAAAAAABAAAAAAAAAMNAAoKcGxheWVy/jM2M+eOqeWutiAzNjMAAAFrAAAAAAAAAAoAAAAAAAADDwAKCnBsYXllcv4zNjTnjqnlrrYgMzY0AAABbAAAAAAAAAAJAAAAAAAAAxEACgpwbGF5ZXL+MzY1546p5a62IDM2NQAAAW0AAAAAAAAACAAAAAAAAAMTAAoKcGxheWVy/jM2NueOqeWutiAzNjYAAAFuAAAAAAAAAAcAAAAAAAADFQAKCnBsYXllcv4zNjfnjqnlrrYgMzY3AAABbwAAAAAAAAAGAAAAAAAAAxcACgpwbGF5ZXL+MzY4546p5a62IDM2OAAAAXAAAAAAAAAABQAAAAAAAAMZAAoKcGxheWVy/jM2OeeOqeWutiAzNjk="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w811', 0, 0, 1, 1, '{"Group":"level:1/1","Written":811,"Records":"AAABcQAAAAAAAAAEAAAAAAAAAxwACgpwbGF5ZXL+Mzcw546p5a62IDM3MAAAAXIAAAAAAAAACgAAAAAAAAMeAAoKcGxheWVy/jM3MeeOqeWutiAzNzEAAAFzAAAAAAAAAAkAAAAAAAADIAAKCnBsYXllcv4zNzLnjqnlrrYgMzcyAAABdAAAAAAAAAAIAAAAAAAAAyIACgpwbGF5ZXL+Mzcz546p5a62IDM3MwAAAXUAAAAAAAAABwAAAAAAAAMkAAoKcGxheWVy/jM3NOeOqeWutiAzNzQAAAF2AAAAAAAAAAYAAAAAAAADJgAKCnBsYXllcv4zNzXnjqnlrrYgMzc1AAABdwAAAAAAAAAFAAAAAAAAAygACgpwbGF5ZXL+Mzc2546p5a62IDM3NgAAAXgAAAAAAAAABAAAAAAAAAMqAAoKcGxheWVy/jM3N+eOqeWutiAzNzc="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w829', 0, 0, 1, 1, '{"Group":"level:1/1","Written":829,"Records":"AAABeQAAAAAAAAAKAAAAAAAAAy0ACgpwbGF5ZXL+Mzc4546p5a62IDM3OAAAAXoAAAAAAAAACQAAAAAAAAMvAAoKcGxheWVy/jM3OeeOqeWutiAzNzkAAAF7AAAAAAAAAAgAAAAAAAADMQAKCnBsYXllcv4zODDnjqnlrrYgMzgwAAABfAAAAAAAAAAHAAAAAAAAAzMACgpwbGF5ZXL+Mzgx546p5a62IDM4MQAAAX0AAAAAAAAABgAAAAAAAAM1AAoKcGxheWVy/jM4MueOqeWutiAzODIAAAF+AAAAAAAAAAUAAAAAAAADNwAKCnBsYXllcv4zODPnjqnlrrYgMzgzAAABfwAAAAAAAAAEAAAAAAAAAzkACgpwbGF5ZXL+Mzg0546p5a62IDM4NAAAAYAAAAAAAAAACgAAAAAAAAM8AAoKcGxheWVy/jM4NeeOqeWutiAzODU="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w846', 0, 0, 1, 1, '{"Group":"level:1/1","Written":846,"Records":"AAABgQAAAAAAAAAJAAAAAAAAAz8ACgpwbGF5ZXL+Mzg2546p5a62IDM4NgAAAYIAAAAAAAAACAAAAAAAAANBAAoKcGxheWVy/jM4N+eOqeWutiAzODcAAAGDAAAAAAAAAAcAAAAAAAADQwAKCnBsYXllcv4zODjnjqnlrrYgMzg4AAABhAAAAAAAAAAGAAAAAAAAA0UACgpwbGF5ZXL+Mzg5546p5a62IDM4OQAAAYUAAAAAAAAABQAAAAAAAANHAAoKcGxheWVy/jM5MOeOqeWutiAzOTAAAAGGAAAAAAAAAAQAAAAAAAADSQAKCnBsYXllcv4zOTHnjqnlrrYgMzkxAAABhwAAAAAAAAAKAAAAAAAAA0sACgpwbGF5ZXL+Mzky546p5a62IDM5MgAAAYgAAAAAAAAACQAAAAAAAANNAAoKcGxheWVy/jM5M+eOqeWutiAzOTM="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w862', 0, 0, 1, 1, '{"Group":"level:1/1","Written":862,"Records":"AAAACQAAAAAAAAAHAAAAAAAAABQACQlwbGF5ZXL+MTDnjqnlrrYgMTAAAAAKAAAAAAAAAAYAAAAAAAAAFgAJCXBsYXllcv4xMeeOqeWutiAxMQAAAAsAAAAAAAAABQAAAAAAAAAYAAkJcGxheWVy/jEy546p5a62IDEyAAAADAAAAAAAAAAEAAAAAAAAABoACQlwbGF5ZXL+MTPnjqnlrrYgMTMAAAANAAAAAAAAAAoAAAAAAAAAHAAJCXBsYXllcv4xNOeOqeWutiAxNAAAAA4AAAAAAAAACQAAAAAAAAAeAAkJcGxheWVy/jE1546p5a62IDE1AAAADwAAAAAAAAAIAAAAAAAAACAACQlwbGF5ZXL+MTbnjqnlrrYgMTY="}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:1/1/w863', 0, 0, 1, 1, '{"Group":"level:1/1","Written":863,"Records":"AAABiQAAAAAAAAAIAAAAAAAAA1AACgpwbGF5ZXL+Mzk0546p5a62IDM5NAAAAYoAAAAAAAAABwAAAAAAAANSAAoKcGxheWVy/jM5NeeOqeWutiAzOTUAAAGLAAAAAAAAAAYAAAAAAAADVAAKCnBsYXllcv4zOTbnjqnlrrYgMzk2AAABjAAAAAAAAAAFAAAAAAAAA1YACgpwbGF5ZXL+Mzk3546p5a62IDM5NwAAAY0AAAAAAAAABAAAAAAAAANYAAoKcGxheWVy/jM5OOeOqeWutiAzOTgAAAGOAAAAAAAAAAoAAAAAAAADWgAKCnBsYXllcv4zOTnnjqnlrrYgMzk5AAABjwAAAAAAAAAJAAAAAAAAA1wACgpwbGF5ZXL+NDAw546p5a62IDQwMAAAABAAAAAAAAAAAAAAAAAAAAAAAAAA"}', 'level:1/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:世界/1/w13', 0, 0, 1, 1, '{"Group":"level:世界/1","Written":13,"Records":"AAAAAAAAAAAAAAAJAAAAAAAAAAEACAhwbGF5ZXL+MeeOqeWutiAxAAAAAQAAAAAAAAAIAAAAAAAAAAMACAhwbGF5ZXL+MueOqeWutiAyAAAAAwAAAAAAAAAGAAAAAAAAAAcACAhwbGF5ZXL+NOeOqeWutiA0"}', 'level:世界/1');
INSERT INTO public.compat_troupe_leaderboard_page VALUES ('level:世界/1/w14', 0, 0, 1, 1, '{"Group":"level:世界/1","Written":14,"Records":"AAAAAgAAAAAAAAAAAAAAAAAAAAAAAAA="}', 'level:世界/1');


--
-- Data for Name: compat_troupe_leaderboard_player; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_leaderboard_player VALUES ('0e9bd5f34ddd670636ee03af/level:世界/1', 0, 0, 1, 1, '{"Board":"level:世界","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('bdab43545a76ccd6bdafa912/level:世界/1', 0, 0, 1, 1, '{"Board":"level:世界","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('be5c05e7c19c7ef80974b425/level:世界/1', 0, 0, 1, 1, '{"Board":"level:世界","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('0e9bd5f34ddd670636ee03af/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('bdab43545a76ccd6bdafa912/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('2d692bfa4400b75db1a1c42c/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('be5c05e7c19c7ef80974b425/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('15c325621cb86cbc611a267e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('cbe3f3de17a2ae3ad410de7f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('000d631b5d083a72d8d21a60/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('b57c48bf09ea8378175d21ed/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('1734357de70fe2224d97b4c5/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('6ba94b3e523aafd151f1f768/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('08eeac100bd87f2c4a89c0c3/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('52660889a59666ef834f2e99/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('3d3eac188528d811543ad1c6/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('b565d2b062c2eff37910f166/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('d8aa8c969c2e7628ce413c1b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('12bf9101dc2df5221535ef06/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('0b6b70f8c7e862b3d1ed2cab/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('0af98999e1ddb8f054efa15f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('c4e0503e45284c0ccddfcbb4/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5104d3ee383b6ff31cac8477/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('adf3000d971ef76e47d0a725/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('99d0920320383550edae5c8f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('8a3a534c1fb029f892b1bf07/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('39cc1deda0c836e1b79bf0e8/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('19b64b9e6b4e70acd1827bbc/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('4bfcb20ee6e85b410e91845b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('696891087273e758ca1afb15/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('7d3320231a5e5330d0fef30c/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('3fa797fa79b245e8abfd04c0/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ff5be369c9b7310d3655b955/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ed63f40965383dd2513492ac/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('4c8990007e503c62d433ee4e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a8108a355870940957abbd44/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('8f75a96b2e7c8d76100b2a79/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a3e058de8908d632da1dd4fa/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('e2629eca590efbc871cc5a95/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('9ff1fc1998bf9ff89af8e0db/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('df914a2905f8ad96c1e105eb/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('f83db3b8a61f2eebb89ac513/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('6ca50de17c7ab73ea3b5864f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('9c76301af3a36f92a8993b9e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('9d376a9a3021f6ccff450bbf/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('af22535939c1841c732506ea/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('7da2a321d466272399cc49f1/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('fa8c0a2067cc6f892691653b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('f252d5fb30b5d20f683b0353/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a4af14abdcb42147cc604ad1/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('09621d407a1d43d6032473ec/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('20e8f102b488e26b99364878/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('7449c2942e1789fb9e84ddcb/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a89601ea016733057d280aa9/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('8010d91c267d6f10c9f6073b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ce7906639b59311a7c9383eb/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('7b006f389540a0a43edf6c58/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('7fa95c26b02c48b564ebe586/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('b97f4ba17f2a67952550f359/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('f259aea06a135015c7d279b1/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a4df5cae4952cba05475cf3e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('af44aa44fb937ec6928419bb/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('d657ed1d17652c54c5d16c80/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('732f78946186c6812e9e5771/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ef993dba1288874f2fb72e76/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('c1dbaf2605e71fe36e3fb1cb/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('689cc1079ce9c8268dd6b481/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('08cd0a4fec0d6d382da5b181/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('e6ac8ae043aa0f82d4215c9d/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('1a0b9f4bfbd32b87461d3836/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('d1dc3648fb4d1c6729889ba1/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('15cd6844e5665083b37ff524/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('1d025b5340f65b02c647ef9e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('0fb5e6ffdbed3206fdd62da6/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5c8f46fe2657abd1bb4f36af/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('f040816f799cc1ce316a2865/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('601ee22eb77778131c403ca2/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('23d68c3b4a4fda628f695b79/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('3b40ec264be6a074d494492a/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('89c49b34ae88af65b577b80c/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('47557c3b3429bf66137ea8a8/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('2593f5b3a2f0a52e02dfe84b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('0c64aa0c629e98eb98cca455/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('8b3b452b59f07567c4a40cc7/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('53596469f7892110ee22aaed/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('415362731b46209ed9ec9176/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('956715497e2d8ea110a39f29/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('d8ee4b1cc8f813b056b2452f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('240fe890eb5d5a979d8cd5d1/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('86df031164dad5783c6c6997/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('7aff401bf63d95dfeb657e44/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ea5c804eb0dcb5bf8e2c318e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('885527adedde51fea56582e5/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('9125533037abac93ff706266/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a29d3fbdd4fdb4b3e7f83af4/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a82180ca1afec6a8078105c0/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('f016a4924f1b274dcc939275/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('f091347ce67d32e97d198bb3/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('c836a590dedd14417de33602/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('e1e6c20f158a7c503e02ce58/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('145ff6a60d1e7a89fddc3b50/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('4274a92029242e669f95d09e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('0e907ca73e713662f05b7bab/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('542119a3524a50664b9a684d/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('fe34e451cfccf48ed270df6f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a730b59a6ed7b87fa349d3af/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('34e71313b4a6eca47d813daa/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('96ffd058685b284f0f3239dc/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('cbacc69a436e4d653f1a57ad/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('234fe2f8dc2adebe4ae28afb/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('335ec5639b0af3e10b0264d1/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('e0061c57bf839ecbb75e8c88/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5819500ac8bb3c9adfa6b7be/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('f2e0c07f195c6fc5835a9e72/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('30da009cac3481fa3c5b252c/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('c1235f1050bd453b332f38fd/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('55bebe4e12bb3bf72e08c0a4/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ee8384e5b00db8a975eeb693/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('c6421c427748af64ce9050df/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('1f563ab56e80b7ea0277efb9/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('7ba9da887aea6ee212bbcdde/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('106f3d96c8379269f7d64824/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('39786e3a83a28e5d19c35826/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('e32d5b8b25c4ae42b28f49f9/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('00ac22f7e639b5addfcbfd50/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('2041cfad09771bbb786d4628/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('b2205944561aae8e86f8df72/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('c00a64eaaf420e765fc9a350/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('f3fdb85d467683e1b107dbce/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a3af4734fcb0b0fa9222b319/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('0e6efafda5af3bb2b99071f9/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('731400efb456ff4b2084f48e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('1e607ad48e4f887121f4df8b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('c72617935a2af05caf1509cd/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('1ffb527692aac9ebc6f2b31c/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5103ac8f474b7bc3a90df9ed/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('cbd281f79631ce6dae747ff4/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('3afc68b5e8eede55e31c65c6/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('6212f87e9ac16ff63b44ac53/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('0da1fab31bc1940913b5f314/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('d941c3386a622428f6faa727/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('885d353dbf7b125a92427f35/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('4d2c6cdb6fd1f09c5120d108/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('700df00173a8fb4dbd32b310/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('74751be0f1028c6bf5024e6c/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('60022955ce9a1bf35f96da52/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('2f13d0661e930db4d9eab568/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5ee4661460c6875bb0113fd9/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('9e95846dde5a735a8a486e09/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('8d18dd0ed90264e97ccfdabc/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('984465a3d37b8fe544c3b2b9/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('83840537b57a9c01e3789d40/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('73f17d26bf5d6d093fd7539f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('6d352874d7375553d2b3cea2/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('dc40b9b917ff4be6568cc041/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('97767d0e6295e2eda8740975/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('549007b96a636f485930aa03/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('411a262f9bd4890f8c413501/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('535da0e94d1a3ec62a470074/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('958f6f92c53f8bc6572fb62a/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('9f03937ce34d19708d01c00e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('de462d1c8f9dcbb1213a2b5f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('d0a34b94dd2b2d2fa0278ce8/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('c35e91f3e4f6d480416a70d5/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('315dc869855ce10db964125b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('8fe4178d4e325b791cd5ed7d/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('92fce160a94417e9c706be54/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('eb6aa884199d8ce31d9a48d2/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('fc391baa1825402971dcdb84/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5b167bbf9018c28cc11bb823/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('bfc9591360f2763a145f886a/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('6ee07474861e37ea8eca246b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('3828508d5cf6394f2dcdacdf/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ea05bc1a8951201436db5f6f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('3662bad3c1991328c3b485fc/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('18919863066a66fc0833167a/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('1d1273e9ecad9b7728988478/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('50e8fd22abe9bdd9384478b5/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('bf0ac61d2143d9f6968aaa6a/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ae3d0679a87b5133a009c8db/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('d1f22c068ab4ed410cac51c6/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('262f8a41b340dd5d687202b4/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('674bf0c071643cd24841bb17/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5bd0c57cfdd584b72f25bd7e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a4196623921a535d18540690/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('caee5969966234ceb8cb94c4/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('95acdded86f2e3ae21bc3dc6/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('292eef69516a2a56d6fc91f3/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('091ee2fc2be7f07368916132/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('23c91ec9f60376c847567a51/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('f497ee1d05c6753d37fa5c6f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('e0e03d4001c44d2845a79ee2/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('7a29b71c9832656a3551773f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ee78416b594520404dc80371/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('1bc9f8d31faa8b0452866314/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('d1cf8f524874f8d56a053adf/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('2ea209088870dd1ab977fa0e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('4d79d274489e38c5de29c344/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5f522209105eea3960db5ea8/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('10f49a488f4134b01ef23780/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('cfa37149ec26f0b160b626b5/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('b4ee3ce459f59f4334daeba7/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('4d6cabc7c762c4467bf92dc7/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('6d8c572067a96858955c98b0/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a75b5cd9926f980ac52dd124/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('e6431717b80bf6e415ef89c8/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('4c2c6ef0a96e8ac9e7d452a2/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('83a698b39c14a7c5eb565f62/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ab6a37333c730429fabc457d/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('bf953bc3640e378f6bb89a14/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('13de22aec69fcb1eb927d30d/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5388b40ab1e5937d6235051c/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('1d786cad5a81c37f903944e0/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ee9ed368d62917d15d4b5870/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('7b39e8e72ff002c09aa71ecd/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('d560cfa70ce1e2c735d3af9a/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('3abfaf1a0ecc04af33841613/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('d730572940a08d9aad6cc1a8/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5fd310e1bd4336f069fa7e5b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('b0f5c52df78cbcadf93f6259/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('895b9ae8c3f84a0bdbf8c9a5/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('86974e8fd22d2897d0dbebd7/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a6142b73e378c7b7130e9f72/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5c458887428c92bfd4b39a53/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('94fcb47af9b8f9594ffa09b6/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('f99898169b4d35f34fb57d75/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('835a1f65abdaf93cadae1732/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('43e48d32f2de06497a472014/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('7e508bcd8b6a4aec4c691a9c/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('8f485cf62a4c6bc0be72671f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('119ad46a54f5624cc413af4b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('01e754123dfda52e9e6ca3aa/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('6f7dcd44987958a6b70eb028/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('e8801be21bc877d0c0e66288/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('9e700c2d23d832fb11416950/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('aad1998caac7eb50bd1af1ec/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('d1b2b60d5b96490d22b8bf04/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('e6fe3de260135c0e3a51ea8e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('15024e2992c98e6e27417f25/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('bac6572881869521188e3c54/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('b4dc0cf50df1187b4c5b26bc/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('322ee6ac074f2f18415e186e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('d74116992bec7234d82090cc/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ae6b8061f30c1066af0d5d00/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('588a7bade934e0503d11dca0/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('00ca4bd98f1a40160eb374db/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ddc4ffc1bd88d47c79d32028/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('b50bb840cb9c39793f88cfe3/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('49ee9384a25ed8e4efbd1e3a/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('c82db560b68f59c037c0f2ba/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('adc2c40c93da5bb0ff541180/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('acc3a0175c2ecbc49bb55337/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('f0a1ab52afaa896193245ecf/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5be0c3fa9171444dd4f3d565/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('25a2bafc1078755aee4534b9/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('f05737f9f918959d5fd1e8a3/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ebb02cc473075cea21fea0e0/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('7ddece807ea4830d5276f6bb/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('13bbd2b62b591ea5bed813ad/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('8c44d7bed716520a4eef531c/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('504064819fdf06ff245a4fa5/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('de27cb714ba5c1fc0cc9b4a9/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('41d05b485af6229c9be27e46/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('650c306010dd13e28d53716b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('4a366becdb25e8e6f068368e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('d1c4aae291bda801d04fdda5/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('419a4e97a5fe16bdffcdc79a/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('9cc4c1191bfc68021ac1edce/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('3b089828a68f1c83661c44a6/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('59b12a0a6afebad085e69cc6/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('27da828ea5471ce6e00164a0/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('07c1cb420c3f71617e118076/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('4fc4eedf0d42d19bd8105635/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('fb743d0cd3ea711f38d1c8b5/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('36cead9b85bc2d7fac96e2a4/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('e00235759db5e5a38a9f89d0/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('8bc2c8ad4bb423ffecd673e3/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('c62487115abbe900f668b6a1/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('eab69690ab9a784b0c0b3425/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('db8ebb41ac96916ea5d720ec/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('2d71013c4b76f7084025698d/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('8dd99a266641cb2d7abb852d/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('9d40202df9f39e310d1cfb86/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('f21dbc48f620bd3c0ed30cd2/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('e420323b54177f35d21ad43e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('afed04bd9c20a2d578038157/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('2e43e0353a145721f75f1e56/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('84c6309d795593655873ce2b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('734ba27346703956cff90232/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('e996cc019c4f3d46d8ddf484/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('bbb1818752c9ac8f086ba851/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('89fe7f661c7aa3a29c92170e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('cbd2c69e61eae37f80521d21/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('83b71265f89be95f508ad494/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('24caee0d1e27e3aeea89ea14/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('7eda8052896119f139ecf550/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('4919c7bf9cd12c6762ff2669/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('612b017e37d62b95e2889b28/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('0c05c0d977afe972167b1946/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('1379597bf509695aa58d49dd/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('8a829b9536047afa50b3c315/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('108fe7f0b380722a0e2e7430/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('d30eadcf2f9735e9dcda937c/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('e3e321f162d30c1a9f2c486f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('7c55d26f8d142bd3985eedb0/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('2dc428140285ca2e151d3907/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('b48d8ae19e361bc57f1ba469/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('6d99b6141be619d530ca2f1d/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('dcb42dcf86ffa0acb6a69881/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('e1cb2636e6548b682e031fab/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('2f595ba3a6fefbc38139f898/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('11a17d21598e08b750ae2139/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('b5d8c010d65461a856010d47/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('7226b92a8b2a0d279fe5abfc/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('349280e229811a2bb8b20c4c/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('68f2f31813f1dffb9dc8a035/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('dad66d1675008e9dcef108bb/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('443afa2f8c25ee5640c0e8f5/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('990f811f234866aef6e48136/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5c23b98784885b482fe64dca/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('2e1f12750f8d7204cfbcac31/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('169b4a799051ce29e9149002/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5724835d7ed99e2d236700a4/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('be1d3783504c067bd5f5e64c/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('45847d4aafdfad976441c785/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('b26f3ce2df5f24e355b5e3c7/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('52df04f05de2068e612e1037/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('344cc6ef8ec44b5bf3fbf254/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a15be421fea44a568f7e56f1/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('6347373679b5100d6d66a273/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('03f88d595a02188fda9d995c/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('589da16a1f6e779d785e6f95/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('01302c538d66ab27a609c2f3/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('d21ddc6dd3ba99152350fec4/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('b58b7abdd01e8dbad169070a/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('6a824264c7acf797f4e49d95/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('b380bf8e6d07bcf8fae9e31b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('92fc67a5698e1c51e45c93d4/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ea538458d24e5e5d399852eb/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('2cd9044eddef3d1e4fa20c10/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('f1a1c649f8ca87d4721ca33a/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('aa48c436efd1cfa1ae207ab8/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('87b11d74f020097906b04902/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('d539f2b2c0f9d65077981001/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('e2474a13a1c12b36740573f9/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('15ec67a6b8cd642b2dabf8cf/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('b8479b153688e17ad1599049/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('7c8e8e070665958e5a4d459c/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('c53629c7f609a352569fd6ed/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('be37b0bea6a2435508eee215/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a2bfe4c7bd2e1c5558aa7808/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('0f08c2a38f23e40ad5f55604/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('c33c17cdca1a30f325a65ad9/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a18506af073ea4b3ae66ff71/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('2a43c88855fdb3205c4b0134/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('40172e9c0de4859bc67514ce/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('912442cc974189af6c36c976/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ce9984a023942facdfad81cd/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('13a7933238dacd44a11baae0/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('4f6dc19ffafeb00cd6f24680/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ba67c7d9c22353becae6d474/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('be253b773552a67a4f003bb8/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('2f949ffc1a901f2e25f2e5e8/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ccd964b23d38ff00e84df424/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('9aecfeda067e3bd1a00607b1/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('91634582a8105ca41b80b95f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('03020b9d1dde3ef2e6f62888/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a73a6312bd4b2fa4b2a4e1c0/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('bc3a5eed291f3f2620eb185a/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5d0b0701564c2dc86dd194f0/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('306c9005eab7a9c212d1b389/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5421dade3356bc2888df2ae9/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('3f2776492d8bc2026e00fe0f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('6804b57ed8766fc7a4b400e0/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a6eacd5b953f3f47f19af7fc/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('6c5198d47947d2391eab1fc0/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('81aa3c9b41ca3dd55ddbfe82/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a666bfa7d4acb653fcaea38e/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('3ab8d115f3a412268ff59773/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('5a3fcaa811a54e615683000b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('a7b9d45ec195faf49a0bc942/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('2c8fb86ad332174d9e43bdb9/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('3d3d7f30a5df5e5bc0ea222b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('bc31270d493bf6bbc8d51668/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('b6b564944665f8d7574ef7b3/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('02c2d0bec7d207eb15b4c02d/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('9990d31d09d4dbb32819527a/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('377384a37e9df48084d9e29f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('7980639c3b57b38b90304213/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('3f2260033d2f2741806f048a/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('fcb08b9797aad951d5849504/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('fe74f9db27016e832a09a4ea/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ff069631f9cfeffd4bb52e5b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('34dd048511edb77639019e0b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('47cfca7449c8391a5e5346ef/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('931dab5d711b302297b2e4e9/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('f1b9f466255eefb89aa8cd1d/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('9e7ef579167743fc8c453c0f/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('195aeb66f251a3c37b4da68b/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('8273f38cf0f28918a7a1be96/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('ed0928a9505e9be544924adf/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');
INSERT INTO public.compat_troupe_leaderboard_player VALUES ('f2a943e0ea80f53014b35e47/level:1/1', 0, 0, 1, 1, '{"Board":"level:1","Season":1}');


--
-- Data for Name: compat_troupe_leaderboard_receipts; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_leaderboard_receipts VALUES ('level:1/w67', 0, 0, 1, 1, '{"Group":"level:1","Written":67,"Time":"2027-01-01T08:51:08.003464435Z","Receipts":"rF7jsBUrBkFtKAl0zNNSlfixiNShvoOCiQLqHt2H5sj1TlGJ27jGfl6Cc2onhHcyXEeT1ojk6VSR99MxQ4Q8Y/7bI7qJwnOBLSk1jWUmBBpbs2/M8t+TXEa56JcoiA34yhnUiLhLlP7R8jEH/JtZWjaNn/XVeG44ZILQXjdhL6gGj+V8m4AtnGTI1x9rT+tHtfCBiLRQ0L9LqS8pAk75gT3kUxk8wDPDKWkn8c+os28Z9HbrsEFQ6sWsAUoviiS9gwJLjAtsBC9YtX/nhyuPW/7KdOLJCzL4iHLJhluiZMqdhtCeaVc8G8yvd6U4BNvGk4BDz9aYQMxNOjQBhh3nCw=="}', 'level:1');
INSERT INTO public.compat_troupe_leaderboard_receipts VALUES ('level:1/w136', 0, 0, 1, 1, '{"Group":"level:1","Written":136,"Time":"2027-01-01T08:51:08.418397873Z","Receipts":"4TKQ5IE5cVAqxCmPihIdyw5TOd3H1HatVsvG/HNn1rGarjIxPH0qPcnPgbToVnoj4PTtpbzWg0ny9lkxh4ghn6SiYmYY2DL8o2FaqPOvY+Wk+QAvEC/IFxjtEmp7HiH7SIDsihBX8BGtP83XuvMoGHabYFegj1Z0XptbBSDppm5X1zN9/IWNCismzLxlyMDWH6ojK6YMQ9ZND2+MhufDnjgtP9pl0V2Odb8VV5p63zJyAyQ3wQMCO0vCMpxgBETVJf93gVheTSWIdCrcJo8UPEdQbOQk7B0P7/ZhFk8vcUV6pHyQz3VeBDdzibqLOudoALJ3jqq5zriwnzDt4a7fNw=="}', 'level:1');
INSERT INTO public.compat_troupe_leaderboard_receipts VALUES ('level:1/w205', 0, 0, 1, 1, '{"Group":"level:1","Written":205,"Time":"2027-01-01T08:51:09.104094921Z","Receipts":"LUHi9VU2KRIRYGHIFbzJlm1bnhqgpG4vuvBJPFn/R8TzKzsp4IKARDEhRFlAnwv1HnnbZ+npH1lJA4y+fVigtJS44Rf2clfRRfL9y2axGMwN4FHcdcIlnETPtMgWamBAI9RqcWCk9f7YC0kpu0WOayLgAyBz/0ueZoduKMD7f14nSbuGkfKcPvcUFEytUIcUwCQumR13uxOcgC4hQulPonBGV2sBMbgujs56XYv4BbL19sXkgm+aR94E5FdkNcZ8Ydm4namU+O/9RBNLIxBS0AquHr1nn+wVfdXZFjf5tX9xhBo0MaGRzrV2PeNyGKIDk87PCsDhlnhjYNfvcF46+A=="}', 'level:1');
INSERT INTO public.compat_troupe_leaderboard_receipts VALUES ('level:1/w274', 0, 0, 1, 1, '{"Group":"level:1","Written":274,"Time":"2027-01-01T08:51:09.483850598Z","Receipts":"bq0aeHqzrTJI7MH8lgn7oNl+AXTRpJ98dyYsG5xxWVYt8n4oYX+5kfgP5rFMavz+hrbnxJYmRtXBpqIWcK2ZzR4jDHJPGy78L6kIi0WK4Lwu4Z9vYJoBNQG+D7nFyplDuFdV3Kljkev8k7LMioI6zMCCNkJJogZgvhC8Gh5LTexp25FmdBLNY3SthkRtVHMHUN1Z5Z1WEE3DjMqkNWMYDg2UcvbgodiOZzDiPXlB2OftM4psrXDC6V9R6uiGYIhQ3SCdI5Ie3eXSI3lNx4H29QA889pm/2RnKOnNP0U8ubY7Es9ajiQzsuofxvNl0Og7NKnS9UPhWacr8dLZCs4Lwg=="}', 'level:1');
INSERT INTO public.compat_troupe_leaderboard_receipts VALUES ('level:1/w343', 0, 0, 1, 1, '{"Group":"level:1","Written":343,"Time":"2027-01-01T08:51:10.081597394Z","Receipts":"aRT0Mjpv/r0NHPsvjzZDHaFCLiSXuFrkPc17Pq0BucTT00rsbktX7q1cFH0czbsRep6N9TTEaBwU2hKF61ZvkrTCHwCkrR/gwOepIoM1slZdbGTw8u6Zj6s7bhEaGzrOWoDxUVbCcaP23M2rL/ypzAfJavAzpNE0gpZQlF8YQQW5hItdG9Wuc4VhA2ozj5xwM547IN1DpRY25c+IzSRvI5XScYXZEfSxw3tPHffGs6BG1shOuecOHd6ymk3gDiyg5lkNapAEp9V4GTVtIj+l4ZMeiOVhJwbwKDAgK2ZPNy+A3OA3qJYzlkAvCBvu5IkHuNIiyilZTq8gecDm+cjNsQ=="}', 'level:1');
INSERT INTO public.compat_troupe_leaderboard_receipts VALUES ('level:1/w412', 0, 0, 1, 1, '{"Group":"level:1","Written":412,"Time":"2027-01-01T08:51:10.46555139Z","Receipts":"wH2ZxMoKV4buvtwFAF4ZvZPwai7HcdYDimwnC+eZwaD7cJViPSOj6fbrp3SJ9w7TWXg/S3LTvxTZZ0T3Esfnw1FcPH3XImzsd8+vnxQaH8FeQFKGjEv7cwqYEG7M9JDur8aILlZxOMmvl4Heokvb3UoaKC20mqgg6YPDIabsfE1lhldWKZx/pH4afJWtLndGfgYBHmfTV/gzWF3CI13VgmVNJMBPCdZgHP8MQCEeWjpHTyEjckRr5vRLbjSy2hnwDzz5ZBqBMYMpMyvMDGASAYV8QMcYI286MDrH3OALgS0/u02T6/d0Cs5LS/80E1HqumyS77u1LaqaT5N8lIZoug=="}', 'level:1');
INSERT INTO public.compat_troupe_leaderboard_receipts VALUES ('level:1/w481', 0, 0, 1, 1, '{"Group":"level:1","Written":481,"Time":"2027-01-01T08:51:10.554030805Z","Receipts":"aX2+Czb8y+LxuMDoTWaQ4uXFkBjmBPACzxbHoALX5D+8cyp9JRUwTflY44vQZvTsKxDJ8ALECLSX3YSyyz55ts20PynBW6vDXe+TauMDK6bVBZPylax6BDle+Le/D1tMPK3moHxHmSElmWCmaTKpy9lH+k3a26c2QgBTL+oylbNXZ1LmeG5uwqFmOWZVg8uNjC7fomeUIMPhidK8jt2cPLebWfuR+7/50HNPq2F5x1vpww1utRRHmdJyYFcV94xJWtcic/UdfOh7tSW8Zm9pSysbYLQx/7ynRqGZAeQz4307ZnqofmwS9NALcrhT+/YJf+Oy3yDvhka3Hb1CMMF2TA=="}', 'level:1');
INSERT INTO public.compat_troupe_leaderboard_receipts VALUES ('level:1/w550', 0, 0, 1, 1, '{"Group":"level:1","Written":550,"Time":"2027-01-01T08:51:10.653693996Z","Receipts":"px3YzNTuSitWKmPArMMllUxVSIiNoUM+aGAFq6OXEX0nLJnDj08mNn2R7oXb3SkVEcHlVyiH/9DWclia5qB+VHYSqWTerzyxOVHD842SpXe9acLQdSS4G9qKIuxga0+IkmfNLX8y824tHJfxJyT/pvt282NXiojmmJcSN1l4vUsLYfO25W09WE57dcr5cKsbBvbXFE1Fe6SRTMuRHWrfoBfQki25k8tF5FYwA4QGVzw88hI313qBYWCUIsUS1zdfG/Wkt1MMkEaPypfNW/LhAK0BIVYf5oYlY4pSnU5MgOQeBQIGEGAZ4G94c8VCyYgywtwP40ZNG/5mMJZ+XiEI9g=="}', 'level:1');
INSERT INTO public.compat_troupe_leaderboard_receipts VALUES ('level:1/w619', 0, 0, 1, 1, '{"Group":"level:1","Written":619,"Time":"2027-01-01T08:51:10.900431053Z","Receipts":"viyfNmeJf69xyf9vBxefPRBwGSbMJuNtrMfzp4X5tUOuvaJYd7KUTlD1v24wGbgPW2V2b71DJ+mebxPx403z8tXTNMvEJF9EVGBTsxb5TFxnxMfN+JpcykqgUiDphcnNMASxwlfXL5QBwkSCq8SkCqF+T9Ud6GdBXTs2E+DKiu6K1rAEpHTF2b3yXv8isRsYKfxVkbVTjcSyBJz/wRb/q1wvu/7yBUa4lbtXEBLdUJACg38HWdRq0dAex8HEwSblNP5TwlJF7ZwYOy+9ItRHmeBi2s2D5nqTuH18+NpyxZ9y8unu2Hx0vYYHX+7PrmNsftkVEe7jPWer3S0DfxRCgw=="}', 'level:1');
INSERT INTO public.compat_troupe_leaderboard_receipts VALUES ('level:1/w688', 0, 0, 1, 1, '{"Group":"level:1","Written":688,"Time":"2027-01-01T08:51:11.197609568Z","Receipts":"T37GUCEZuBERXlkhWf8gYRGozQEJVIClEWH/uhjnaoL88iErpgEODqGYCu9ETBvIis0n4mHxLtUi+AH9cc+FndqNh6XoHdCzjmRMuAFSJmHbUT6ZGvoEoSH1e0UFEOXo84FFNM2I1jlIyt38OJ/v2UQFEMgdrVO8X2vZBG4JvMRc3dBlxkm4tRsL+80KKjA+WA7HwG2Qs+1NImLELnEk2iS6j6kolVTv2u5LVLHTqu89MH2RBVpHfK4hB+H575yO+apmlWKk6bcruwFAeJwODK/m5mVfpk2Tw6w7wibEepXDA/61j2rBLniNu3CJGUOipYYIkWFRqj4qUWKMbrrlug=="}', 'level:1');
INSERT INTO public.compat_troupe_leaderboard_receipts VALUES ('level:1/w757', 0, 0, 1, 1, '{"Group":"level:1","Written":757,"Time":"2027-01-01T08:51:11.373316179Z","Receipts":"tU2U4CgYHCByI6eJSW/2LMUArZeTi2qouRLZLWCDkz7qE36/urSwywg+AN4PfD5/36L4izPEZMn6sGXnZdMCsTbUm31tBJwgdC0OA3u5KsWa7e6tUPBnHWm6lo8RChAionsZeb3zlerE+9JRmUdqZgdvcDxPhxytBjrqZ7gbVytyYmlbD8Fb5fvhxnArxqHcq5iRO5N72kwfctYqGbcBSUYcwzAgXUfYXLSiU+UTR7WtcffAzZBWbpsT6gREUUDF+lgXTEteMB4zdFF57AukI1uf/bCXFoNZWP5IdhFs4cO06IJMFbDoK0FJQZ1IILC++vMP8RkFsGDefRVNDERBXQ=="}', 'level:1');
INSERT INTO public.compat_troupe_leaderboard_receipts VALUES ('level:1/w826', 0, 0, 1, 1, '{"Group":"level:1","Written":826,"Time":"2027-01-01T08:51:11.549500257Z","Receipts":"5wzJK6j3oEuf7NRIiWzq1C4SLMVGh5gydM5ctv/32EArjTDT5d4wa9FycIIxqsluqPm2K5kvfto3OVTDf4IDIptapSiHIrQ8/0aimrYtEfLKmBQ4hH5PfaSi68e1TWDkEHwselz1NH2Sh+vLrXauV12+1dyK0FR4ohsl2Bsl2mQgCFZjfjFjYP0M/R1Z70tt80V2KEZlJa5hPQlzdqWkpd3jdr2soZ9/ajv9InBfxcZY4zQhHQWnxNnXlJ8A6u/ibZsa1HdJqatUbR3A7UMSyn7r0GZG39gvjpiBklq+9geYLfvASJg+14TvUShplHqplx2Al30oMkwtcPkHV1jcRQ=="}', 'level:1');
INSERT INTO public.compat_troupe_leaderboard_receipts VALUES ('level:世界/w9', 0, 0, 1, 1, '{"Group":"level:世界","Written":9,"Time":"2027-01-01T08:51:38.33742146Z","Receipts":"rF7jsBUrBkFtKAl0zNNSlfixiNShvoOCiQLqHt2H5sg="}', 'level:世界');


--
-- Data for Name: compat_troupe_leaderboard_seasons; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_leaderboard_seasons VALUES ('troupe_leaderboard/@level:1', 0, 0, 4137954810760527873, 1, '{"Seasons":null}');
INSERT INTO public.compat_troupe_leaderboard_seasons VALUES ('troupe_leaderboard/@weekly', 0, 0, 3234711849698066433, 1, '{"Seasons":null}');
INSERT INTO public.compat_troupe_leaderboard_seasons VALUES ('troupe_leaderboard/@level:世界', 0, 0, 3260940201965274617, 1, '{"Seasons":[{"Season":{"Board":"level:世界","Number":1,"Start":"2027-01-01T08:51:07.683741417Z","End":"2027-01-01T08:51:38.337407745Z"},"LowerWins":false,"Paid":true,"Failed":[2,3],"RetryAt":1798793558431,"Withdrawn":[{"Player":{"Kind":"player","Node":"","ID":3,"Name":""},"Score":7,"Order":5}],"Expired":false}]}');


--
-- Data for Name: compat_troupe_match; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_match VALUES ('troupe.matchmaking.match/@NQNRJUV3VJEQLRYPRZUM3FFLIQ', 0, 0, 4434412282667073539, 1, NULL, NULL);
INSERT INTO public.compat_troupe_match VALUES ('troupe.matchmaking.match/@5KKQ3YRYE6J3ZC4CVJDVSISY3C', 0, 0, 2681891641068879875, 1, NULL, NULL);


--
-- Data for Name: compat_troupe_purge; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_purge VALUES ('arena/', 0, 0, 4294967299, 1, '{"Next":"2027-01-02T08:52:17.713755984Z","Listing":false,"After":"","Pages":0}');
INSERT INTO public.compat_troupe_purge VALUES ('puzzle/', 0, 0, 4294967299, 1, '{"Next":"2027-01-02T08:52:17.846011235Z","Listing":false,"After":"","Pages":0}');
INSERT INTO public.compat_troupe_purge VALUES ('troupe_leaderboard/', 0, 0, 4294967299, 1, '{"Next":"2027-01-02T08:52:17.969549855Z","Listing":false,"After":"","Pages":0}');
INSERT INTO public.compat_troupe_purge VALUES ('troupe_leaderboard_seasons/', 0, 0, 4294967299, 1, '{"Next":"2027-01-02T08:52:18.078842726Z","Listing":false,"After":"","Pages":0}');
INSERT INTO public.compat_troupe_purge VALUES ('troupe_leaderboard_page/', 0, 0, 4294967299, 1, '{"Next":"2027-01-02T08:52:18.203372357Z","Listing":false,"After":"","Pages":0}');
INSERT INTO public.compat_troupe_purge VALUES ('troupe_match/', 0, 0, 4294967299, 1, '{"Next":"2027-01-02T08:52:18.320266753Z","Listing":false,"After":"","Pages":0}');
INSERT INTO public.compat_troupe_purge VALUES ('troupe_match/000000001', 0, 0, 1, 1, '[{"Key":"troupe.matchmaking.match/@5KKQ3YRYE6J3ZC4CVJDVSISY3C","Token":[0,0,2681891641068879875]},{"Key":"troupe.matchmaking.match/@NQNRJUV3VJEQLRYPRZUM3FFLIQ","Token":[0,0,4434412282667073539]}]');
INSERT INTO public.compat_troupe_purge VALUES ('troupe_room/', 0, 0, 4294967299, 1, '{"Next":"2027-01-02T08:52:18.431985269Z","Listing":false,"After":"","Pages":0}');


--
-- Data for Name: compat_troupe_room; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_room VALUES ('puzzle/@daily', 0, 0, 2943144730633961478, 1, '{"Due":"2027-01-01T09:01:13.251141171+00:00","Members":[{"Player":{"Kind":"player","Node":"","ID":6622781614901010,"Name":""},"Name":"Fay","Status":0,"Since":"2027-01-01T08:51:13.264718359+00:00","Number":0,"Pass":8360043969802453166,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z"}],"Opened":"2027-01-01T08:51:13.195708467+00:00","LastNumber":0,"Mode":"solo","Remember":true,"Ended":"0001-01-01T00:00:00Z","Deleted":"0001-01-01T00:00:00Z","Aborted":false,"Finished":false,"TimeoutSet":"2027-01-01T08:51:13.251141171+00:00","Timeout":600000000000}', 1798794073251141);
INSERT INTO public.compat_troupe_room VALUES ('troupe.room.party/@3AGQM8BK1E', 0, 0, 2625947802252869635, 1, '{"Due":"2027-01-01T08:53:26.343195993+00:00","Members":[{"Player":{"Kind":"player","Node":"","ID":6790776460435252,"Name":""},"Name":"Ann","Status":0,"Since":"2027-01-01T08:52:24.241772129+00:00","Number":1,"Pass":0,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z"},{"Player":{"Kind":"player","Node":"","ID":7829172162098450,"Name":""},"Name":"鲍勃","Status":0,"Since":"2027-01-01T08:52:24.241794417+00:00","Number":2,"Pass":0,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z"}],"Opened":"0001-01-01T00:00:00Z","LastNumber":2,"Mode":"","Remember":false,"Ended":"0001-01-01T00:00:00Z","Deleted":"0001-01-01T00:00:00Z","Aborted":false,"Finished":false,"TimeoutSet":"0001-01-01T00:00:00Z","Timeout":0}', 1798793606343195);
INSERT INTO public.compat_troupe_room VALUES ('arena/@5KKQ3YRYE6J3ZC4CVJDVSISY3C', 0, 0, 3804875548585361411, 1, '{"Due":"2027-01-01T08:53:28.522703852+00:00","Members":[{"Player":{"Kind":"player","Node":"","ID":6790776460435252,"Name":""},"Name":"Ann","Status":0,"Since":"2027-01-01T08:52:24.241898911+00:00","Number":0,"Pass":6152879645660469737,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z"},{"Player":{"Kind":"player","Node":"","ID":7829172162098450,"Name":""},"Name":"鲍勃","Status":0,"Since":"2027-01-01T08:52:24.241916267+00:00","Number":0,"Pass":5247576093915762823,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z"},{"Player":{"Kind":"player","Node":"","ID":7412459008667078,"Name":""},"Name":"Cid","Status":0,"Since":"2027-01-01T08:52:24.241875927+00:00","Number":0,"Pass":6527977692408894897,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z"}],"Opened":"2027-01-01T08:51:28.522703852+00:00","LastNumber":0,"Mode":"ranked","Remember":false,"Ended":"0001-01-01T00:00:00Z","Deleted":"0001-01-01T00:00:00Z","Aborted":false,"Finished":false,"TimeoutSet":"0001-01-01T00:00:00Z","Timeout":0}', 1798793608522703);
INSERT INTO public.compat_troupe_room VALUES ('arena/@NQNRJUV3VJEQLRYPRZUM3FFLIQ', 0, 0, 2680546427247001610, 1, '{"Due":"2027-01-01T08:54:15.457727366+00:00","Members":[{"Player":{"Kind":"player","Node":"","ID":6728876581702990,"Name":""},"Name":"Dee","Status":1,"Since":"2027-01-01T08:51:15.450732874+00:00","Number":0,"Pass":8013279847518080723,"Outcome":{"Seat":0,"Mode":"ranked","Gone":false,"Aborted":false,"Value":"{\"Gold\":5,\"Rating\":8}"},"Done":false,"Failures":6,"Retry":"2027-01-01T08:52:31.457744007+00:00"},{"Player":{"Kind":"player","Node":"","ID":5569237800193132,"Name":""},"Name":"Eve","Status":1,"Since":"2027-01-01T08:51:15.45075774+00:00","Number":0,"Pass":4399153296566734050,"Outcome":null,"Done":true,"Failures":0,"Retry":"0001-01-01T00:00:00Z"}],"Opened":"2027-01-01T08:51:15.440680265+00:00","LastNumber":0,"Mode":"ranked","Remember":false,"Ended":"2027-01-01T08:51:26.261538402+00:00","Deleted":"0001-01-01T00:00:00Z","Aborted":false,"Finished":true,"TimeoutSet":"0001-01-01T00:00:00Z","Timeout":0}', 1798793655457727);


--
-- Data for Name: compat_troupe_room_outages; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_room_outages VALUES ('troupe.room.watchdog/0', 0, 0, 9488634993, 1, '{"Checked":"2027-01-01T08:52:22.92261288+00:00","Outages":[{"Start":"2027-01-01T08:51:07.501820522+00:00","End":"2027-01-01T08:51:12.903937531+00:00","Length":5402117009}]}');


--
-- Name: compat_arena compat_arena_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_arena
    ADD CONSTRAINT compat_arena_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_gate_keys compat_gate_keys_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_gate_keys
    ADD CONSTRAINT compat_gate_keys_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_player compat_player_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_player
    ADD CONSTRAINT compat_player_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_puzzle compat_puzzle_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_puzzle
    ADD CONSTRAINT compat_puzzle_pkey PRIMARY KEY (doc_key);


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
-- Name: compat_troupe_match compat_troupe_match_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_match
    ADD CONSTRAINT compat_troupe_match_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_purge compat_troupe_purge_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_purge
    ADD CONSTRAINT compat_troupe_purge_pkey PRIMARY KEY (doc_key);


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
-- Name: compat_troupe_match_ix_decided; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_match_ix_decided ON public.compat_troupe_match USING btree (ix_decided, doc_key);


--
-- Name: compat_troupe_room_ix_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_room_ix_due ON public.compat_troupe_room USING btree (ix_due, doc_key);


--
-- PostgreSQL database dump complete
--



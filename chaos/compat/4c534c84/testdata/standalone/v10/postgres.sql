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
    ix_outbox_due bigint DEFAULT 0
);


--
-- Name: TABLE compat_player; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_player IS 'troupe: rows without data have zero in the ix_ columns';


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
    ix_set text DEFAULT ''::text COLLATE pg_catalog."C"
);


--
-- Name: TABLE compat_rollout; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_rollout IS 'troupe: rows without data have zero in the ix_ columns';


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
    ix_of text DEFAULT ''::text COLLATE pg_catalog."C"
);


--
-- Name: TABLE compat_rollout_part; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_rollout_part IS 'troupe: rows without data have zero in the ix_ columns';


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
-- Name: compat_troupe_queue; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_queue (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: TABLE compat_troupe_queue; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_queue IS 'troupe: rows without data have zero in the ix_ columns';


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
-- Name: compat_zone; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_zone (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: TABLE compat_zone; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_zone IS 'troupe: rows without data have zero in the ix_ columns';


--
-- Data for Name: compat_gate_keys; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_gate_keys VALUES ('gate_keys/0', 0, 0, 3919540841980438658, 1, '{"Secret":"llvS0njtG9bWMinjUnJYWau8HMGzhYaLvXMyA4TgExw="}');


--
-- Data for Name: compat_mq; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_mq VALUES ('mq/2/paused', 0, 0, 4462733975813740490, 1, '{"Era":1799533314947919,"Floor":1,"Read":5,"ReadAt":1799533318925294000,"Late":null,"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq_partition/2', 0, 0, 4374473176137805482, 1, '{"Era":1799533314947919,"Floor":5,"Read":5,"ReadAt":1799533318950989742,"Late":[{"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Next":2}],"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq/3/paused', 0, 0, 2495956090950907085, 1, '{"Era":1799533315067417,"Floor":1,"Read":4,"ReadAt":1799533318917059000,"Late":null,"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq_partition/3', 0, 0, 3593710239499038826, 1, '{"Era":1799533315067417,"Floor":4,"Read":4,"ReadAt":1799533318949286814,"Late":[{"To":{"Kind":"player","Node":"","ID":1,"Name":""},"Next":2}],"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq/0', 0, 0, 4556148742236154756, 1, '{"Era":1799533200487812,"Floor":38,"Read":38,"ReadAt":1799533318208510316,"Late":[{"To":{"Kind":"player","Node":"","ID":1,"Name":""},"Next":18},{"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Next":19},{"To":{"Kind":"player","Node":"","ID":5,"Name":""},"Next":29}],"Layout":{"Cluster":0,"Servers":null,"From":""},"Raises":[{"To":2,"Ends":[{"Era":1799533200487812,"Seq":38}],"At":1799533318210074}]}');
INSERT INTO public.compat_mq VALUES ('mq/0/paused', 0, 0, 3851722424041277365, 1, '{"Era":1799533200487812,"Floor":1,"Read":38,"ReadAt":1799533314050579000,"Late":null,"Layout":{"Cluster":0,"Servers":null,"From":""}}');


--
-- Data for Name: compat_player; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_player VALUES ('player/8', 0, 0, 3309208616061739273, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Gold":0,"Received":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1799533200487812,"Seq":7},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/3', 0, 0, 4142612372916916999, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Gold":-256318,"Received":null,"Outbox":{"Due":1799533321917059,"Sent":20,"SentAt":1799533318941519,"Last":{"Era":1799533200487812,"Seq":34},"In":{"Era":0,"Seq":0},"Out":[{"Number":16,"To":{"Kind":"player","Node":"","ID":1,"Name":""},"Method":"Receive","Args":"CiQKIGluIGEgcGFydGl0aW9uIGFuZCBpbiB0aGUgb3V0Ym94EBA=","At":1799533318917059,"Trace":""},{"Number":17,"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Method":"Receive","Args":"CiQKIGluIGEgcGFydGl0aW9uIGFuZCBpbiB0aGUgb3V0Ym94EBA=","At":1799533318925294,"Trace":""},{"Number":18,"To":{"Kind":"player","Node":"","ID":1,"Name":""},"Method":"Receive","Args":"ChEKDWluIHRoZSBvdXRib3gQIA==","At":1799533318931089,"Trace":""},{"Number":19,"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Method":"Receive","Args":"ChEKDWluIHRoZSBvdXRib3gQIA==","At":1799533318935379,"Trace":""},{"Number":20,"To":{"Kind":"","Node":"","ID":0,"Name":""},"Method":"spent","Args":"eyJOb3RlIjoiZXZlbnQgaW4gdGhlIG91dGJveCIsIkdvbGQiOjEzMTA3Mn0=","At":1799533318941519,"Trace":""}],"Deleted":false}}', 1799533321917059);
INSERT INTO public.compat_player VALUES ('player/8785616759888812', 0, 0, 2968343239381934758, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"zone","Room":"coast","Seat":0,"Playing":true,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"zone","Node":"","ID":0,"Name":"coast"},"Pass":5837024468132520826,"Entered":false,"Mode":"","Past":null}},"Gold":0,"Received":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/4', 0, 0, 2572405323350805063, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Gold":192,"Received":[{"Note":"processed, in the main stream","Gold":64},{"Note":"processed, in a partition","Gold":128}],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1799533200487812,"Seq":34},"Partitions":2,"InPartition":{"Era":1799533314947919,"Seq":3},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/1', 0, 0, 4069524012077882747, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Gold":1,"Received":[{"Note":"processed, and purged to the history","Gold":1}],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1799533200487812,"Seq":3},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/2', 0, 0, 4207712876061522092, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Gold":1,"Received":[{"Note":"processed, and purged to the history","Gold":1}],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1799533200487812,"Seq":4},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('troupe:CheckSave', 0, 0, 85899345921, 1, NULL, NULL);
INSERT INTO public.compat_player VALUES ('player/6', 0, 0, 3961550677969206135, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Gold":-1792,"Received":null,"Outbox":{"Due":1799533348995955,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":[{"Number":0,"To":{"Kind":"player","Node":"","ID":7,"Name":""},"Method":"Receive","Args":"ChkKFGR1ZSBpbiB0aGUgeWVhciAyMjAwEIAI","At":7258118400000000,"Trace":""},{"Number":0,"To":{"Kind":"player","Node":"","ID":7,"Name":""},"Method":"Receive","Args":"Cg4KCW92ZXJkdWUgMhCABA==","At":1799533348996955,"Trace":""},{"Number":0,"To":{"Kind":"player","Node":"","ID":7,"Name":""},"Method":"Receive","Args":"Cg4KCW92ZXJkdWUgMRCAAg==","At":1799533348995955,"Trace":""}],"Deleted":false}}', 1799533348995955);


--
-- Data for Name: compat_rollout; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_rollout VALUES ('rollout/@tables', 0, 0, 4248507162338125820, 1, '{"Set":"tables","Seq":1799533235504,"Base":{"ID":"44672d2ccbb624ad","Act":1799533235504},"Next":{"ID":"","Act":0},"Reach":{"Nodes":null,"Since":0,"Share":0,"Only":null},"Before":[{"ID":"","Act":0},{"ID":"062533ce62f6e074","Act":1799533235143}],"Kept":[{"ID":"062533ce62f6e074","Bytes":41},{"ID":"44672d2ccbb624ad","Bytes":36}],"Acts":[{"At":"2027-01-09T22:20:35.14354907+00:00","By":"","Do":"apply","Version":"062533ce62f6e074","To":"","Why":"new names"},{"At":"2027-01-09T22:20:35.3568093+00:00","By":"rollout","Do":"baseline","Version":"da4ae07b03a76ef6","To":"","Why":""},{"At":"2027-01-09T22:20:35.504893632+00:00","By":"","Do":"apply","Version":"44672d2ccbb624ad","To":"","Why":"new names"}],"Taken":null}', 'tables');


--
-- Data for Name: compat_rollout_part; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_rollout_part VALUES ('tables/062533ce62f6e074/0000', 0, 0, 4025205060650273823, 1, '{"Of":"tables/062533ce62f6e074","N":0,"Data":"CUl0ZW1zLmNzdh5JRCxOYW1lDQoxLMlw6WUNCjIsQ5x1ciBkkm9yDQo="}', 'tables/062533ce62f6e074');
INSERT INTO public.compat_rollout_part VALUES ('tables/44672d2ccbb624ad/0000', 0, 0, 2567720050264194338, 1, '{"Of":"tables/44672d2ccbb624ad","N":0,"Data":"CUl0ZW1zLmNzdhlJRCxOYW1lDQoxLLOkvaMNCjIs0qnLrg0K"}', 'tables/44672d2ccbb624ad');


--
-- Data for Name: compat_troupe_account; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_account VALUES ('troupe_account/4834373737864846', 0, 0, 2355719270908176426, 1, '{"Version":1,"ID":4834373737864846,"Name":"水手鲍勃","Email":"","Created":"2027-01-09T22:20:20.140648663Z","Password":"$argon2id$v=19$m=19456,t=2,p=1$X4K6kgSolIioKscJdBmlrA$owVK6Msam3edWVvMQpPhvo1yehO0uTHgLZOmTMJSnJY","Links":null,"Characters":[{"Player":4834373737864846,"Realm":"","Key":""}],"Devices":[{"ID":"BC4NJFBR2TAI","Hash":"11a9d35acb44bc431043a20d899ff08484126a2aaeced2764de193672387eadc","Used":"2027-01-09T22:20:20.140651728Z","Provider":"","Email":"","ByOperator":false}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);
INSERT INTO public.compat_troupe_account VALUES ('troupe_account/4893492273941662', 0, 0, 2969646938254133101, 1, '{"Version":1,"ID":4893492273941662,"Name":"Cid","Email":"","Created":"2027-01-09T22:20:25.778009562Z","Password":"$argon2id$v=19$m=19456,t=2,p=1$NRKDudgUdepap20li9Kd5g$M2eLl1jr0Ez8AD+yHp3y9uQS5QASLYrByV4jVMnR0hA","Links":null,"Characters":[{"Player":4893492273941662,"Realm":"","Key":""}],"Devices":[{"ID":"SZKLZ6MOHN5Q","Hash":"7697c13f5ca7b770ce7f3c506b26d35d498fccf4f5f017b66f507bcc0c40f4a5","Used":"2027-01-09T22:20:25.778012867Z","Provider":"","Email":"","ByOperator":false}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);
INSERT INTO public.compat_troupe_account VALUES ('troupe_account/8785616759888812', 0, 0, 3438465159260402198, 1, '{"Version":2,"ID":8785616759888812,"Name":"Ann","Email":"","Created":"2027-01-09T22:20:15.276369726Z","Password":"$argon2id$v=19$m=19456,t=2,p=1$XS63kKsuhALHh6F+ExwuyQ$qa40bFi4vIcjmDWLQtIv8xkyeiE2IMBrIRcemWimzAU","Links":null,"Characters":[{"Player":8785616759888812,"Realm":"","Key":""}],"Devices":[{"ID":"SNFJB5TJJ3DP","Hash":"b7060fb9ee5b5328f7701d3d680dc07bac71e6edf46f661d4a12fa6fc740eb53","Used":"2027-01-09T22:20:15.276373371Z","Provider":"","Email":"","ByOperator":false},{"ID":"QQHACBQ6GLQM","Hash":"1ce50a6725a292e7ef3cee44547a4bcd913a48232878a6db4650e3fa16cd3d61","Used":"2027-01-09T22:20:34.95769224Z","Provider":"","Email":"","ByOperator":false}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);


--
-- Data for Name: compat_troupe_account_claim; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_account_claim VALUES ('troupe_account_claim/@51c5be4623ac578793d64dc90d3eb424feaee0d9b290e1f3162bb5eef819ba38', 0, 0, 2816889469222067617, 1, '{"Account":8785616759888812}');
INSERT INTO public.compat_troupe_account_claim VALUES ('troupe_account_claim/@a6d57bf3922c4f4dc2b3e11960e7a718dc8ae62380e1c43173f6c886a579391d', 0, 0, 2498864999198633317, 1, '{"Account":4834373737864846}');
INSERT INTO public.compat_troupe_account_claim VALUES ('troupe_account_claim/@8b81d22eee2bb47b22d9662c264133bcfda449873071537d147bdcda890733b7', 0, 0, 4003104628242971016, 1, '{"Account":4893492273941662}');


--
-- Data for Name: compat_troupe_account_search; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_account_search VALUES ('2complete', 0, 0, 0, 0, '{}', 1);
INSERT INTO public.compat_troupe_account_search VALUES ('0ann 8785616759888812', 0, 0, 0, 0, '{}', 8785616759888812);
INSERT INTO public.compat_troupe_account_search VALUES ('4new 1799533215276369726 8785616759888812', 0, 0, 0, 0, '{}', -1);
INSERT INTO public.compat_troupe_account_search VALUES ('0水手鲍勃 4834373737864846', 0, 0, 0, 0, '{}', 4834373737864846);
INSERT INTO public.compat_troupe_account_search VALUES ('1勃 4834373737864846', 0, 0, 0, 0, '{}', 4834373737864846);
INSERT INTO public.compat_troupe_account_search VALUES ('1手鲍勃 4834373737864846', 0, 0, 0, 0, '{}', 4834373737864846);
INSERT INTO public.compat_troupe_account_search VALUES ('1鲍勃 4834373737864846', 0, 0, 0, 0, '{}', 4834373737864846);
INSERT INTO public.compat_troupe_account_search VALUES ('4new 1799533220140648663 4834373737864846', 0, 0, 0, 0, '{}', -1);
INSERT INTO public.compat_troupe_account_search VALUES ('0cid 4893492273941662', 0, 0, 0, 0, '{}', 4893492273941662);
INSERT INTO public.compat_troupe_account_search VALUES ('4new 1799533225778009562 4893492273941662', 0, 0, 0, 0, '{}', -1);
INSERT INTO public.compat_troupe_account_search VALUES ('2run 0 NMU3DHLD65YK7U2S5N2ZKVFC64', 0, 0, 0, 0, '{}', 1);


--
-- Data for Name: compat_troupe_clock; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_clock VALUES ('reference', 0, 0, 12884901889, 1, '{"time":"2027-01-09T22:21:38.327099047Z","revision":0}');


--
-- Data for Name: compat_troupe_cluster; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_cluster VALUES ('troupe:indexes', 0, 0, 4294967297, 1, '{"indexes":"97c6200aae100bb8","filled":["player ix_outbox_due","rollout ix_set","rollout_part ix_of","troupe_account ix_due","troupe_account ix_failed","troupe_account ix_erased","troupe_room ix_due"]}');
INSERT INTO public.compat_troupe_cluster VALUES ('troupe:sessions', 0, 0, 12884901888, 0, NULL);
INSERT INTO public.compat_troupe_cluster VALUES ('troupe:cluster', 0, 0, 17179869192, 1, '{"generation":0,"standalone":{"version":"3f5715fa","beat":"f25e3d33","holder":"1ea27dda1514438d","term":3,"program":{"game":"harbor","dev":true,"build":"6f4d164ac1cb55ca"},"until":1799533319165,"released":true,"indexes":"97c6200aae100bb8","errors":[{"id":"36857c7b","message":"mq: messages became dead letters","remedy":"correct the causes that the queue page shows, and retry or discard the messages there","count":2,"last":"2027-01-09T22:20:11.909932234Z","loss":true}]}}');


--
-- Data for Name: compat_troupe_purge; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_purge VALUES ('zone/', 0, 0, 4294967299, 1, '{"Next":"2027-01-10T22:21:50.462710876Z","Listing":false,"After":"","Pages":0}');
INSERT INTO public.compat_troupe_purge VALUES ('troupe_room/', 0, 0, 4294967299, 1, '{"Next":"2027-01-10T22:21:50.615756974Z","Listing":false,"After":"","Pages":0}');


--
-- Data for Name: compat_troupe_queue; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_queue VALUES ('0', 0, 0, 12884901900, 1, '{"generation":1799533204690475,"game":1799533200487812,"opened":1799533313461103,"ends":{"-1":{"Era":0,"Seq":2},"0":{"Era":1799533200487812,"Seq":38},"2":{"Era":1799533314947919,"Seq":5},"3":{"Era":1799533315067417,"Seq":4}},"consumers":[{"name":"audit-spent","filter":"game.*.*.event.spent","next":29},{"name":"ledger-spent","filter":"game.*.*.event.spent","next":17}]}');
INSERT INTO public.compat_troupe_queue VALUES ('000664aa796d562b/04/0000000000000004', 0, 0, 0, 1, '{"subject":"game_2of2.player.3.to.player.1.Receive","header":{"Troupe-At":["1799533318917059"],"Troupe-Kept":["1"],"Troupe-Number":["16"],"Troupe-Stored":["1799533318949286814"]},"data":"CiQKIGluIGEgcGFydGl0aW9uIGFuZCBpbiB0aGUgb3V0Ym94EBA="}');
INSERT INTO public.compat_troupe_queue VALUES ('000664aa796d562b/01/0000000000000011', 0, 0, 0, 1, '{"subject":"game.player.3.event.spent","header":{"Content-Type":["application/json"],"Troupe-At":["1799533238062564"],"Troupe-Kept":["1"],"Troupe-Number":["6"],"Troupe-Stored":["1799533238816319942"]},"data":"eyJOb3RlIjoicGVuZGluZywgYW5kIHB1cmdlZCBmcm9tIHRoZSBtYWluIHN0cmVhbSIsIkdvbGQiOjMyNzY4fQ=="}');
INSERT INTO public.compat_troupe_queue VALUES ('000664aa796d562b/01/0000000000000012', 0, 0, 0, 1, '{"subject":"game.player.3.to.player.1.Receive","header":{"Troupe-At":["1799533238965927"],"Troupe-Kept":["1"],"Troupe-Number":["7"],"Troupe-Stored":["1799533239104009506"]},"data":"CgoKBnBhcmtlZBAC"}');
INSERT INTO public.compat_troupe_queue VALUES ('000664aa796d562b/01/0000000000000013', 0, 0, 0, 1, '{"subject":"game.player.3.to.player.2.Receive","header":{"Troupe-At":["1799533239083097"],"Troupe-Kept":["1"],"Troupe-Number":["8"],"Troupe-Stored":["1799533239187682889"]},"data":"CgoKBnBhcmtlZBAC"}');
INSERT INTO public.compat_troupe_queue VALUES ('000664aa796d562b/00/0000000000000001', 0, 0, 0, 1, '{"subject":"game_dead.player.8.Receive","header":{"Nats-Msg-Id":["1799533200487812-7"],"Troupe-From":["player/3"],"Troupe-Reason":["the gift is cursed"],"Troupe-Stored":["1799533210282657921"],"Troupe-Tries":["1"]},"data":"ChcKEmRlYWQgbGV0dGVyIOS4lueVjBCAEA=="}');
INSERT INTO public.compat_troupe_queue VALUES ('000664aa796d562b/04/0000000000000002', 0, 0, 0, 1, '{"subject":"game_2of2.player.3.to.player.1.Receive","header":{"Troupe-At":["1799533318273817"],"Troupe-Kept":["1"],"Troupe-Number":["13"],"Troupe-Stored":["1799533318311277143"]},"data":"ChkKFWluIGEgcGFydGl0aW9uIOWIhuWMuhAI"}');
INSERT INTO public.compat_troupe_queue VALUES ('000664aa796d562b/03/0000000000000002', 0, 0, 0, 1, '{"subject":"game_1of2.player.3.to.player.2.Receive","header":{"Troupe-At":["1799533318285762"],"Troupe-Kept":["1"],"Troupe-Number":["14"],"Troupe-Stored":["1799533318366113869"]},"data":"ChkKFWluIGEgcGFydGl0aW9uIOWIhuWMuhAI"}');
INSERT INTO public.compat_troupe_queue VALUES ('000664aa796d562b/00/0000000000000002', 0, 0, 0, 1, '{"subject":"game_dead.=.0.spent","header":{"Content-Type":["application/json"],"Nats-Msg-Id":["event=20ledger-spent=202=201799533211363053614"],"Troupe-Consumer":["ledger-spent"],"Troupe-From":["player/3"],"Troupe-Reason":["the gift is cursed"],"Troupe-Stored":["1799533211547053996"],"Troupe-Tries":["1"]},"data":"eyJOb3RlIjoiZGVhZCBldmVudCIsIkdvbGQiOjE2Mzg0fQ=="}');
INSERT INTO public.compat_troupe_queue VALUES ('000664aa796d562b/03/0000000000000003', 0, 0, 0, 1, '{"subject":"game_1of2.player.3.to.player.4.Receive","header":{"Troupe-At":["1799533318295181"],"Troupe-Kept":["1"],"Troupe-Number":["15"],"Troupe-Stored":["1799533318370687086"]},"data":"Ch4KGXByb2Nlc3NlZCwgaW4gYSBwYXJ0aXRpb24QgAE="}');
INSERT INTO public.compat_troupe_queue VALUES ('000664aa796d562b/01/000000000000001c', 0, 0, 0, 1, '{"subject":"game.player.3.event.spent","header":{"Content-Type":["application/json"],"Troupe-At":["1799533313241982"],"Troupe-Kept":["1"],"Troupe-Number":["9"],"Troupe-Stored":["1799533313752841245"]},"data":"eyJOb3RlIjoicGVuZGluZyIsIkdvbGQiOjY1NTM2fQ=="}');
INSERT INTO public.compat_troupe_queue VALUES ('000664aa796d562b/03/0000000000000005', 0, 0, 0, 1, '{"subject":"game_1of2.player.3.to.player.2.Receive","header":{"Troupe-At":["1799533318925294"],"Troupe-Kept":["1"],"Troupe-Number":["17"],"Troupe-Stored":["1799533318950989742"]},"data":"CiQKIGluIGEgcGFydGl0aW9uIGFuZCBpbiB0aGUgb3V0Ym94EBA="}');
INSERT INTO public.compat_troupe_queue VALUES ('000664aa796d562b/01/000000000000001d', 0, 0, 0, 1, '{"subject":"game.shop.@order=201.to.player.5.Receive","header":{"Nats-Msg-Id":["360c84be6a2fcf3a919ed438b3abf395"],"Troupe-Stored":["1799533313812183888"]},"data":"ChIKDWZyb20gdGhlIHNob3AQgCA="}');
INSERT INTO public.compat_troupe_queue VALUES ('000664aa796d562b/01/000000000000001f', 0, 0, 0, 1, '{"subject":"game.player.3.to.player.1.Receive","header":{"Troupe-At":["1799533313940213"],"Troupe-Kept":["1"],"Troupe-Number":["10"],"Troupe-Stored":["1799533314194968742"]},"data":"ChYKEmluIHRoZSBtYWluIHN0cmVhbRAE"}');
INSERT INTO public.compat_troupe_queue VALUES ('000664aa796d562b/01/0000000000000021', 0, 0, 0, 1, '{"subject":"game.player.3.to.player.2.Receive","header":{"Troupe-At":["1799533313995590"],"Troupe-Kept":["1"],"Troupe-Number":["11"],"Troupe-Stored":["1799533314489531271"]},"data":"ChYKEmluIHRoZSBtYWluIHN0cmVhbRAE"}');
INSERT INTO public.compat_troupe_queue VALUES ('000664aa796d562b/01/0000000000000022', 0, 0, 0, 1, '{"subject":"game.player.3.to.player.4.Receive","header":{"Troupe-At":["1799533314050579"],"Troupe-Kept":["1"],"Troupe-Number":["12"],"Troupe-Stored":["1799533314510531947"]},"data":"CiEKHXByb2Nlc3NlZCwgaW4gdGhlIG1haW4gc3RyZWFtEEA="}');


--
-- Data for Name: compat_troupe_room; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_room VALUES ('zone/@coast', 0, 0, 3962716980712962778, 1, '{"Due":"2027-01-09T22:22:02.501477778+00:00","Members":[{"Player":{"Kind":"player","Node":"","ID":8785616759888812,"Name":""},"Status":0,"Since":"2027-01-09T22:20:35.142808856+00:00","Pass":5837024468132520826}],"Opened":"2027-01-09T22:20:27.205083744+00:00","LastNumber":0,"Mode":"","Remember":true,"Ended":"0001-01-01T00:00:00Z","Deleted":"0001-01-01T00:00:00Z","Aborted":false,"Finished":false,"TimeoutSet":"0001-01-01T00:00:00Z","Timeout":0,"Node":"","Pauses":null,"Sessions":[[5337339834119915189]],"MaxPlayers":1,"MaxPause":86400000000000,"Stopped":"2027-01-09T22:21:52.501477778+00:00"}', 1799533322501477);


--
-- Data for Name: compat_troupe_room_outages; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_room_outages VALUES ('troupe.room.watchdog/0', 0, 0, 4606744848068824221, 1, '{"Checked":"2027-01-09T22:21:59.057134053+00:00","Outages":[{"Start":"2027-01-09T22:20:35.882587481+00:00","End":"2027-01-09T22:20:38.229278851+00:00","Length":2346691370},{"Start":"2027-01-09T22:21:52.50180765+00:00","End":"2027-01-09T22:21:53.323127214+00:00","Length":821319564}]}');


--
-- Data for Name: compat_zone; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_zone VALUES ('zone/@coast', 0, 0, 4268981184998929823, 1, '{"Room":{},"Creatures":[{"Name":"hero","Pos":[150.5,120.25]},{"Name":"灰狼","Pos":[230,40]},{"Name":"dragon","Pos":[900,875.125]}]}');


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
-- Name: compat_player compat_player_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_player
    ADD CONSTRAINT compat_player_pkey PRIMARY KEY (doc_key);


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
-- Name: compat_troupe_purge compat_troupe_purge_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_purge
    ADD CONSTRAINT compat_troupe_purge_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_queue compat_troupe_queue_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_queue
    ADD CONSTRAINT compat_troupe_queue_pkey PRIMARY KEY (doc_key);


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
-- Name: compat_zone compat_zone_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_zone
    ADD CONSTRAINT compat_zone_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_player_ix_outbox_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_player_ix_outbox_due ON public.compat_player USING btree (ix_outbox_due, doc_key);


--
-- Name: compat_rollout_ix_set; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_rollout_ix_set ON public.compat_rollout USING btree (ix_set, doc_key);


--
-- Name: compat_rollout_part_ix_of; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_rollout_part_ix_of ON public.compat_rollout_part USING btree (ix_of, doc_key);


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
-- Name: compat_troupe_room_ix_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_room_ix_due ON public.compat_troupe_room USING btree (ix_due, doc_key);


--
-- PostgreSQL database dump complete
--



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

INSERT INTO public.compat_gate_keys VALUES ('gate_keys/0', 1, 476, 4294967296, 1, '{"Secret":"Ea3eTQ15r+AlKCBrTiM4DtOOBVA+YBLw8yMYRkARPUg="}');


--
-- Data for Name: compat_mq; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_mq VALUES ('mq/0', 1, 481, 4294967305, 1, '{"Era":1799532644187040,"Floor":45,"Read":45,"ReadAt":1799532849869499972,"Late":[{"To":{"Kind":"player","Node":"","ID":1,"Name":""},"Next":18},{"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Next":19},{"To":{"Kind":"player","Node":"","ID":5,"Name":""},"Next":36}],"Layout":{"Cluster":1,"Servers":["n1","n2","n3"],"From":""},"Raises":[{"To":2,"Ends":[{"Era":1799532644187040,"Seq":45}],"At":1799532849899617}]}');
INSERT INTO public.compat_mq VALUES ('mq/0/paused', 1, 481, 4294967301, 1, '{"Era":1799532644187040,"Floor":1,"Read":45,"ReadAt":1799532844053296000,"Late":[{"To":{"Kind":"player","Node":"","ID":8,"Name":""},"Next":0}],"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq/3/paused', 1, 653, 4294967299, 1, '{"Era":1799532845761745,"Floor":1,"Read":8,"ReadAt":1799532853403569000,"Late":null,"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq_partition/3', 1, 653, 4294967299, 1, '{"Era":1799532845761745,"Floor":8,"Read":8,"ReadAt":1799532854057583434,"Late":[{"To":{"Kind":"player","Node":"","ID":1,"Name":""},"Next":3}],"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq/2/paused', 1, 654, 4294967299, 1, '{"Era":1799532844585409,"Floor":2,"Read":8,"ReadAt":1799532853415093000,"Late":null,"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq_partition/2', 1, 654, 4294967299, 1, '{"Era":1799532844585409,"Floor":8,"Read":8,"ReadAt":1799532854033140236,"Late":[{"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Next":3}],"Layout":{"Cluster":0,"Servers":null,"From":""}}');


--
-- Data for Name: compat_player; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_player VALUES ('player/8', 1, 70, 4294967297, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Gold":0,"Received":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1799532644187040,"Seq":7},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/1', 1, 530, 4294967296, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Gold":1,"Received":[{"Note":"processed, and purged to the history","Gold":1}],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1799532644187040,"Seq":4},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/2', 1, 531, 4294967296, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Gold":1,"Received":[{"Note":"processed, and purged to the history","Gold":1}],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1799532644187040,"Seq":5},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('troupe:CheckSave', 0, 0, 197568495617, 1, NULL, NULL);
INSERT INTO public.compat_player VALUES ('player/4531326353408302', 1, 88, 4294967298, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"zone","Room":"coast","Seat":0,"Playing":true,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"zone","Node":"","ID":0,"Name":"coast"},"Pass":872128038196742693,"Entered":false,"Mode":"","Past":null}},"Gold":0,"Received":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/4', 1, 637, 4294967298, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Gold":192,"Received":[{"Note":"processed, in the main stream","Gold":64},{"Note":"processed, in a partition","Gold":128}],"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":1799532644187040,"Seq":39},"Partitions":2,"InPartition":{"Era":1799532844585409,"Seq":4},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/3', 1, 484, 4294967312, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Gold":-256318,"Received":null,"Outbox":{"Due":1799532856403569,"Sent":20,"SentAt":1799532853511666,"Last":{"Era":1799532644187040,"Seq":39},"In":{"Era":0,"Seq":0},"Out":[{"Number":16,"To":{"Kind":"player","Node":"","ID":1,"Name":""},"Method":"Receive","Args":"CiQKIGluIGEgcGFydGl0aW9uIGFuZCBpbiB0aGUgb3V0Ym94EBA=","At":1799532853403569,"Trace":""},{"Number":17,"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Method":"Receive","Args":"CiQKIGluIGEgcGFydGl0aW9uIGFuZCBpbiB0aGUgb3V0Ym94EBA=","At":1799532853415093,"Trace":""},{"Number":18,"To":{"Kind":"player","Node":"","ID":1,"Name":""},"Method":"Receive","Args":"ChEKDWluIHRoZSBvdXRib3gQIA==","At":1799532853439163,"Trace":""},{"Number":19,"To":{"Kind":"player","Node":"","ID":2,"Name":""},"Method":"Receive","Args":"ChEKDWluIHRoZSBvdXRib3gQIA==","At":1799532853459552,"Trace":""},{"Number":20,"To":{"Kind":"","Node":"","ID":0,"Name":""},"Method":"spent","Args":"eyJOb3RlIjoiZXZlbnQgaW4gdGhlIG91dGJveCIsIkdvbGQiOjEzMTA3Mn0=","At":1799532853511666,"Trace":""}],"Deleted":false}}', 1799532856403569);
INSERT INTO public.compat_player VALUES ('player/6', 1, 667, 4294967299, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Gold":-1792,"Received":null,"Outbox":{"Due":1799532884228003,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":[{"Number":0,"To":{"Kind":"player","Node":"","ID":7,"Name":""},"Method":"Receive","Args":"ChkKFGR1ZSBpbiB0aGUgeWVhciAyMjAwEIAI","At":7258118400000000,"Trace":""},{"Number":0,"To":{"Kind":"player","Node":"","ID":7,"Name":""},"Method":"Receive","Args":"Cg4KCW92ZXJkdWUgMhCABA==","At":1799532884229003,"Trace":""},{"Number":0,"To":{"Kind":"player","Node":"","ID":7,"Name":""},"Method":"Receive","Args":"Cg4KCW92ZXJkdWUgMRCAAg==","At":1799532884228003,"Trace":""}],"Deleted":false}}', 1799532884228003);


--
-- Data for Name: compat_rollout; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_rollout VALUES ('rollout/@tables', 1, 483, 4294967296, 1, '{"Set":"tables","Seq":1799532656133,"Base":{"ID":"44672d2ccbb624ad","Act":1799532656133},"Next":{"ID":"","Act":0},"Reach":{"Nodes":null,"Since":0,"Share":0,"Only":null},"Before":[{"ID":"","Act":0},{"ID":"062533ce62f6e074","Act":1799532656041}],"Kept":[{"ID":"062533ce62f6e074","Bytes":41},{"ID":"44672d2ccbb624ad","Bytes":36}],"Acts":[{"At":"2027-01-09T22:10:56.041591615+00:00","By":"","Do":"apply","Version":"062533ce62f6e074","To":"","Why":"new names"},{"At":"2027-01-09T22:10:56.126830903+00:00","By":"rollout","Do":"baseline","Version":"da4ae07b03a76ef6","To":"","Why":""},{"At":"2027-01-09T22:10:56.133440356+00:00","By":"","Do":"apply","Version":"44672d2ccbb624ad","To":"","Why":"new names"}],"Taken":null}', 'tables');


--
-- Data for Name: compat_rollout_part; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_rollout_part VALUES ('tables/062533ce62f6e074/0000', 1, 25, 4294967297, 1, '{"Of":"tables/062533ce62f6e074","N":0,"Data":"CUl0ZW1zLmNzdh5JRCxOYW1lDQoxLMlw6WUNCjIsQ5x1ciBkkm9yDQo="}', 'tables/062533ce62f6e074');
INSERT INTO public.compat_rollout_part VALUES ('tables/44672d2ccbb624ad/0000', 1, 25, 4294967297, 1, '{"Of":"tables/44672d2ccbb624ad","N":0,"Data":"CUl0ZW1zLmNzdhlJRCxOYW1lDQoxLLOkvaMNCjIs0qnLrg0K"}', 'tables/44672d2ccbb624ad');


--
-- Data for Name: compat_troupe_account; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_account VALUES ('troupe_account/5857837953663068', 1, 81, 4294967297, 1, '{"Version":1,"ID":5857837953663068,"Name":"水手鲍勃","Email":"","Created":"2027-01-09T22:10:52.799846124Z","Password":"$argon2id$v=19$m=19456,t=2,p=1$mAQ9ICLKu51zHI9pmT4W3Q$8OIKuNNX9VYKaj/72QaUGWlNb+HHjDHQJ7r1iKWkc3U","Links":null,"Characters":[{"Player":5857837953663068,"Realm":"","Key":""}],"Devices":[{"ID":"P3XHXM775VHV","Hash":"54ae84f7ed703237b1a625f0252bb3d229538a5fe3a5303f96b85e2262868ce2","Used":"2027-01-09T22:10:52.7998499Z","Provider":"","Email":"","ByOperator":false}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);
INSERT INTO public.compat_troupe_account VALUES ('troupe_account/5063177791064438', 1, 85, 4294967297, 1, '{"Version":1,"ID":5063177791064438,"Name":"Cid","Email":"","Created":"2027-01-09T22:10:53.531610036Z","Password":"$argon2id$v=19$m=19456,t=2,p=1$ag6CnmaQlUxQtiidv/Vjpw$4/G5DzMCD9N4W1viLjiDiWCxDh6SK5VHBW8KLkisyo8","Links":null,"Characters":[{"Player":5063177791064438,"Realm":"","Key":""}],"Devices":[{"ID":"QHXHDFDLJCGE","Hash":"ec89107f6af197247def1e9e88ba374bcbc41230c041d3d4d29e258edee04064","Used":"2027-01-09T22:10:53.531613852Z","Provider":"","Email":"","ByOperator":false}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);
INSERT INTO public.compat_troupe_account VALUES ('troupe_account/4531326353408302', 1, 77, 4294967298, 1, '{"Version":2,"ID":4531326353408302,"Name":"Ann","Email":"","Created":"2027-01-09T22:10:52.0983584Z","Password":"$argon2id$v=19$m=19456,t=2,p=1$BOWhYViAdxlfeNPGhKLJvg$Dj87Dm3G/ScrhRbnFzYKbLrJUkCG4F6X1qtF3m92nRU","Links":null,"Characters":[{"Player":4531326353408302,"Realm":"","Key":""}],"Devices":[{"ID":"Y43OKH5BKKZV","Hash":"8b238ec56a4d28a165f8f11267534535a0d996cfc44b00ced0d82e4e6d3cf84e","Used":"2027-01-09T22:10:52.098362336Z","Provider":"","Email":"","ByOperator":false},{"ID":"IRAU53RBZUDG","Hash":"6df3dcf178fb124d6a1e2c3540946b20a8305e5e4ded950ff2434e84e76b411b","Used":"2027-01-09T22:10:54.893794892Z","Provider":"","Email":"","ByOperator":false}],"Resets":null,"Ban":null,"Recheck":"0001-01-01T00:00:00Z","EraseAt":"0001-01-01T00:00:00Z","Erasing":false,"Due":0,"Failed":false,"Erased":0,"Confirmed":"","Unlinked":null,"Requested":"0001-01-01T00:00:00Z"}', 0, 0, 0);


--
-- Data for Name: compat_troupe_account_claim; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_account_claim VALUES ('troupe_account_claim/@51c5be4623ac578793d64dc90d3eb424feaee0d9b290e1f3162bb5eef819ba38', 1, 78, 4294967297, 1, '{"Account":4531326353408302}');
INSERT INTO public.compat_troupe_account_claim VALUES ('troupe_account_claim/@a6d57bf3922c4f4dc2b3e11960e7a718dc8ae62380e1c43173f6c886a579391d', 1, 82, 4294967297, 1, '{"Account":5857837953663068}');
INSERT INTO public.compat_troupe_account_claim VALUES ('troupe_account_claim/@8b81d22eee2bb47b22d9662c264133bcfda449873071537d147bdcda890733b7', 1, 86, 4294967297, 1, '{"Account":5063177791064438}');


--
-- Data for Name: compat_troupe_account_search; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_account_search VALUES ('2complete', 0, 0, 0, 0, '{}', 1);
INSERT INTO public.compat_troupe_account_search VALUES ('0ann 4531326353408302', 0, 0, 0, 0, '{}', 4531326353408302);
INSERT INTO public.compat_troupe_account_search VALUES ('0水手鲍勃 5857837953663068', 0, 0, 0, 0, '{}', 5857837953663068);
INSERT INTO public.compat_troupe_account_search VALUES ('1勃 5857837953663068', 0, 0, 0, 0, '{}', 5857837953663068);
INSERT INTO public.compat_troupe_account_search VALUES ('1手鲍勃 5857837953663068', 0, 0, 0, 0, '{}', 5857837953663068);
INSERT INTO public.compat_troupe_account_search VALUES ('1鲍勃 5857837953663068', 0, 0, 0, 0, '{}', 5857837953663068);
INSERT INTO public.compat_troupe_account_search VALUES ('0cid 5063177791064438', 0, 0, 0, 0, '{}', 5063177791064438);
INSERT INTO public.compat_troupe_account_search VALUES ('4new 1799532652098358400 4531326353408302', 0, 0, 0, 0, '{}', -1);
INSERT INTO public.compat_troupe_account_search VALUES ('4new 1799532652799846124 5857837953663068', 0, 0, 0, 0, '{}', -1);
INSERT INTO public.compat_troupe_account_search VALUES ('4new 1799532653531610036 5063177791064438', 0, 0, 0, 0, '{}', -1);
INSERT INTO public.compat_troupe_account_search VALUES ('2run 473 RTM6BGBEZHIZOS5DNDAJ4THQZU', 0, 0, 0, 0, '{}', 1);
INSERT INTO public.compat_troupe_account_search VALUES ('2run 470 CYP3VVMY7BZIUF3SAPDF5BQBVM', 0, 0, 0, 0, '{}', 1);
INSERT INTO public.compat_troupe_account_search VALUES ('2run 471 QYRLKSYNCUKNKQUNMRLSX7WYE3', 0, 0, 0, 0, '{}', 1);


--
-- Data for Name: compat_troupe_clock; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_clock VALUES ('reference', 0, 0, 42949672961, 1, '{"time":"2027-01-09T22:14:13.988516705Z","revision":0}');


--
-- Data for Name: compat_troupe_cluster; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_cluster VALUES ('troupe:probe:0', 0, 0, 17179869185, 1, '{"padding":"................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................"}');
INSERT INTO public.compat_troupe_cluster VALUES ('troupe:probe:806', 0, 0, 17179869185, 1, '{"padding":"................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................"}');
INSERT INTO public.compat_troupe_cluster VALUES ('troupe:probe:185', 0, 0, 17179869185, 1, '{"padding":"................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................"}');
INSERT INTO public.compat_troupe_cluster VALUES ('troupe:sessions', 0, 0, 38654705664, 0, NULL);
INSERT INTO public.compat_troupe_cluster VALUES ('troupe:cluster', 0, 0, 399431958529, 1, '{"name":"harbor","id":"05996ce44f959d83","generation":1,"node":"n1","heartbeat":"a3353c3af1d7069c","index":662,"at":1799532853258}');


--
-- Data for Name: compat_troupe_purge; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_purge VALUES ('zone/', 0, 0, 4294967299, 1, '{"Next":"2027-01-10T22:12:10.042484162Z","Listing":false,"After":"","Pages":0}');
INSERT INTO public.compat_troupe_purge VALUES ('troupe_room/', 0, 0, 4294967299, 1, '{"Next":"2027-01-10T22:12:10.193858749Z","Listing":false,"After":"","Pages":0}');


--
-- Data for Name: compat_troupe_room; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_room VALUES ('zone/@coast', 1, 491, 4294967298, 1, '{"Due":"2027-01-09T22:14:24.614583423+00:00","Members":[{"Player":{"Kind":"player","Node":"","ID":4531326353408302,"Name":""},"Status":0,"Since":"2027-01-09T22:10:55.981946747+00:00","Pass":872128038196742693}],"Opened":"2027-01-09T22:10:53.873845762+00:00","LastNumber":0,"Mode":"","Remember":true,"Ended":"0001-01-01T00:00:00Z","Deleted":"0001-01-01T00:00:00Z","Aborted":false,"Finished":false,"TimeoutSet":"0001-01-01T00:00:00Z","Timeout":0,"Node":"","Pauses":null,"Sessions":[[-1864407397375601371]],"MaxPlayers":1,"MaxPause":86400000000000,"Stopped":"2027-01-09T22:14:14.614583423+00:00"}', 1799532864614583);


--
-- Data for Name: compat_troupe_room_outages; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_room_outages VALUES ('troupe.room.watchdog/0', 1, 479, 4294967310, 1, '{"Checked":"2027-01-09T22:14:14.945970316+00:00","Outages":[{"Start":"2027-01-09T22:10:56.651408995+00:00","End":"2027-01-09T22:11:03.067256801+00:00","Length":6415847806},{"Start":"2027-01-09T22:13:05.379576061+00:00","End":"2027-01-09T22:13:14.206862587+00:00","Length":8827286526}]}');


--
-- Data for Name: compat_zone; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_zone VALUES ('zone/@coast', 1, 491, 8589934593, 1, '{"Room":{},"Creatures":[{"Name":"hero","Pos":[150.5,120.25]},{"Name":"灰狼","Pos":[230,40]},{"Name":"dragon","Pos":[900,875.125]}]}');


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



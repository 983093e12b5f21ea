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
-- Name: compat_bag; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_bag (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text
);


--
-- Name: TABLE compat_bag; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_bag IS 'troupe: rows without data have zero in the ix_ columns';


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
-- Name: compat_troupe_room_listing; Type: TABLE; Schema: public; Owner: -
--

CREATE TABLE public.compat_troupe_room_listing (
    doc_key text NOT NULL COLLATE pg_catalog."C",
    generation bigint NOT NULL,
    epoch bigint NOT NULL,
    seq bigint NOT NULL,
    schema_version bigint NOT NULL,
    data text,
    ix_directory text DEFAULT ''::text COLLATE pg_catalog."C"
);


--
-- Name: TABLE compat_troupe_room_listing; Type: COMMENT; Schema: public; Owner: -
--

COMMENT ON TABLE public.compat_troupe_room_listing IS 'troupe: rows without data have zero in the ix_ columns';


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
-- Data for Name: compat_bag; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_bag VALUES ('player/@handled', 0, 0, 9192156053, 1, '"CgdoYW5kbGVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc="');
INSERT INTO public.compat_bag VALUES ('player/@in stream', 0, 0, 9148958634, 1, '"CglpbiBzdHJlYW0SDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw=="');
INSERT INTO public.compat_bag VALUES ('player/@in outbox', 0, 0, 9392949441, 1, '"CglpbiBvdXRib3gSDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw=="');


--
-- Data for Name: compat_mq; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_mq VALUES ('mq/0', 0, 0, 13845199362, 1, '{"Era":1798915900885883,"Floor":7,"Read":7,"ReadAt":1798915906023911686,"Late":null,"Layout":{"Cluster":0,"Servers":null,"From":""}}');
INSERT INTO public.compat_mq VALUES ('mq/0/paused', 0, 0, 13030709593, 1, '{"Era":1798915900885883,"Floor":0,"Read":7,"ReadAt":1798915900797381000,"Late":null,"Layout":{"Cluster":0,"Servers":null,"From":""}}');


--
-- Data for Name: compat_player; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_player VALUES ('player/@open4', 0, 0, 4333720036, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"table","Room":"open","Seat":2,"Playing":true,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"table","Node":"","ID":0,"Name":"open"},"Pass":6293685076650378736,"Entered":true,"Mode":"open","Past":null,"Stake":400}},"Gold":-400,"Receipts":null,"Bag":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/@open3', 0, 0, 4757851594, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":true,"Mode":"open","Past":[{"Room":{"Kind":"table","Node":"","ID":0,"Name":"open"},"Pass":0}]}},"Gold":-30,"Receipts":[{"Paid":300,"Aborted":false,"Prize":"CgRvcGVuEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc="}],"Bag":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/@resumed3', 0, 0, 8935600047, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":true,"Mode":"resumed","Past":[{"Room":{"Kind":"table","Node":"","ID":0,"Name":"resumed"},"Pass":5646355297340981799}]}},"Gold":-300,"Receipts":null,"Bag":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/@resumed2', 0, 0, 8638792821, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":true,"Mode":"resumed","Past":[{"Room":{"Kind":"table","Node":"","ID":0,"Name":"resumed"},"Pass":1302115526898863054,"Leaving":true}]}},"Gold":-200,"Receipts":null,"Bag":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/@open1', 0, 0, 4420214928, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"table","Room":"open","Seat":0,"Playing":true,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"table","Node":"","ID":0,"Name":"open"},"Pass":7223204244184881543,"Entered":true,"Mode":"open","Past":null,"Stake":100}},"Gold":-100,"Receipts":null,"Bag":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/@open2', 0, 0, 5367854351, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"table","Room":"open","Seat":1,"Playing":true,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"table","Node":"","ID":0,"Name":"open"},"Pass":6830504655180964325,"Entered":true,"Mode":"open","Past":null,"Stake":200}},"Gold":-200,"Receipts":null,"Bag":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/@aborted1', 0, 0, 4890169159, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"table","Room":"aborted","Seat":0,"Playing":true,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"table","Node":"","ID":0,"Name":"aborted"},"Pass":2920989075403629268,"Entered":true,"Mode":"aborted","Past":null,"Stake":100}},"Gold":-100,"Receipts":null,"Bag":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/@resumed1', 0, 0, 5133640201, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"table","Room":"resumed","Seat":0,"Playing":true,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"table","Node":"","ID":0,"Name":"resumed"},"Pass":7965318084167465246,"Entered":true,"Mode":"resumed","Past":null,"Stake":100}},"Gold":-100,"Receipts":null,"Bag":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/@handled', 0, 0, 4663934375, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Gold":0,"Receipts":null,"Bag":"CgdoYW5kbGVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=","Outbox":{"Due":0,"Sent":1,"SentAt":1798915900948886,"Last":{"Era":1798915900885883,"Seq":3},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/@aborted3', 0, 0, 9603764866, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":true,"Mode":"aborted","Past":[{"Room":{"Kind":"table","Node":"","ID":0,"Name":"aborted"},"Pass":7510008625355178675}]}},"Gold":-300,"Receipts":null,"Bag":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('troupe:CheckSave', 0, 0, 12884901889, 1, NULL, NULL);
INSERT INTO public.compat_player VALUES ('player/@aborted4', 0, 0, 4538100712, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"table","Room":"aborted","Seat":2,"Playing":true,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"table","Node":"","ID":0,"Name":"aborted"},"Pass":6473699510656358659,"Entered":true,"Mode":"aborted","Past":null,"Stake":400}},"Gold":-400,"Receipts":null,"Bag":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/@resumed4', 0, 0, 4647556480, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"table","Room":"resumed","Seat":2,"Playing":true,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"table","Node":"","ID":0,"Name":"resumed"},"Pass":1416939612900269133,"Entered":true,"Mode":"resumed","Past":null,"Stake":400}},"Gold":-400,"Receipts":null,"Bag":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/@aborted2', 0, 0, 9041622635, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":true,"Mode":"aborted","Past":[{"Room":{"Kind":"table","Node":"","ID":0,"Name":"aborted"},"Pass":7070240568243151383,"Leaving":true}]}},"Gold":-200,"Receipts":null,"Bag":null,"Outbox":{"Due":0,"Sent":0,"SentAt":0,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/@in stream', 0, 0, 4832425220, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Gold":0,"Receipts":null,"Bag":"CglpbiBzdHJlYW0SDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw==","Outbox":{"Due":0,"Sent":1,"SentAt":1798915906013664,"Last":{"Era":1798915900885883,"Seq":7},"In":{"Era":0,"Seq":0},"Out":null,"Deleted":false}}', 0);
INSERT INTO public.compat_player VALUES ('player/@in outbox', 0, 0, 4818537194, 1, '{"At":{"Searching":false,"Expired":false,"Kind":"","Room":"","Seat":0,"Playing":false,"Party":{"Code":""},"Stored":{"Search":{"Queue":"","Since":"0001-01-01T00:00:00Z","Match":"","Seat":0,"Expired":false,"TicketID":"","Ticket":"","Party":null,"Expires":"0001-01-01T00:00:00Z","Offer":"","Canceled":false},"Room":{"Kind":"","Node":"","ID":0,"Name":""},"Pass":0,"Entered":false,"Mode":"","Past":null}},"Gold":0,"Receipts":null,"Bag":"CglpbiBvdXRib3gSDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw==","Outbox":{"Due":1798915909837862,"Sent":1,"SentAt":1798915906837862,"Last":{"Era":0,"Seq":0},"In":{"Era":0,"Seq":0},"Out":[{"Number":1,"To":{"Kind":"","Node":"","ID":0,"Name":""},"Method":"loot","Args":"eyJiZXN0Ijp7IlNvcnQiOnsiUG90aW9uIjoi6I2v5rC0In0sImlkIjo5MjIzMzcyMDM2ODU0Nzc1ODA3LCJyYXJpdHkiOjF9LCJjb3VudHMiOnsiIjotMSwiYXJyb3dzIjoyMH0sImljb24iOiJBUDg9IiwiaXRlbXMiOnsiLTEiOnt9LCI5MDA3MTk5MjU0NzQwOTkzIjp7IlNvcnQiOnsiR2VtIjp7IlNvcnQiOnsiUG90aW9uIjoi6I2v5rC0In0sImlkIjo5MjIzMzcyMDM2ODU0Nzc1ODA3LCJyYXJpdHkiOjF9fSwiaWQiOi05MjIzMzcyMDM2ODU0Nzc1ODA4fX0sIm5hbWUiOiJpbiBvdXRib3giLCJvZGRzIjp7InRydWUiOjAuMX0sInRhZ3MiOlsiYiIsIiIsImEiXSwid29ybiI6W3siU29ydCI6eyJBdHRhY2siOjB9LCJpZCI6Mn0seyJpZCI6MSwibWF4X3VzZXMiOjB9XX0=","At":1798915906837862,"Trace":"","Proto":{"Forms":"{\"crc\":2046957902,\"types\":{\"troupe.openpb.Bag\":{\"best\":{\"n\":4,\"e\":\"len\",\"f\":{\"Sort\":{\"f\":{\"Potion\":{\"n\":3,\"e\":\"len\"}}},\"id\":{\"n\":1},\"max_uses\":{\"n\":6},\"rarity\":{\"n\":5}}},\"counts\":{\"n\":5,\"e\":\"len:\"},\"icon\":{\"n\":7,\"e\":\"len\"},\"items\":{\"n\":2,\"e\":\":len\",\"f\":{\"Sort\":{\"f\":{\"Gem\":{\"n\":4,\"e\":\"len\",\"f\":{\"Sort\":{\"f\":{\"Potion\":{\"n\":3,\"e\":\"len\"}}},\"id\":{\"n\":1},\"max_uses\":{\"n\":6},\"rarity\":{\"n\":5}}}}},\"id\":{\"n\":1},\"max_uses\":{\"n\":6},\"rarity\":{\"n\":5}}},\"name\":{\"n\":1,\"e\":\"len\"},\"note\":{\"n\":8,\"e\":\"len\"},\"odds\":{\"n\":6,\"e\":\":double\"},\"opened\":{\"n\":10,\"e\":\"len\"},\"tags\":{\"n\":9,\"e\":\"len\"},\"worn\":{\"n\":3,\"e\":\"len\",\"f\":{\"Sort\":{\"f\":{\"Attack\":{\"n\":2}}},\"id\":{\"n\":1},\"max_uses\":{\"n\":6},\"rarity\":{\"n\":5}}}}},\"binary\":{\"troupe.openpb.Bag\":{\"\":\"CglpbiBvdXRib3gSDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw==\"}}}"}}],"Deleted":false}}', 1798915909837862);


--
-- Data for Name: compat_table; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_table VALUES ('table/@open', 0, 0, 3410220465568874497, 1, '{"Room":{},"Prize":"CgRvcGVuEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc="}');
INSERT INTO public.compat_table VALUES ('table/@aborted', 0, 0, 4579148566063530681, 1, '{"Room":{},"Prize":"CgdhYm9ydGVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc="}');
INSERT INTO public.compat_table VALUES ('table/@resumed', 0, 0, 3980234954018548095, 1, '{"Room":{},"Prize":"CgdyZXN1bWVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc="}');


--
-- Data for Name: compat_troupe_clock; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_clock VALUES ('reference', 0, 0, 4294967297, 1, '{"time":"2027-01-02T18:51:40.798189717Z","revision":0}');


--
-- Data for Name: compat_troupe_cluster; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_cluster VALUES ('troupe:indexes', 0, 0, 4294967297, 1, '{"indexes":"dde7a7f2d8bf0086","filled":["player ix_outbox_due","troupe_room ix_due","troupe_room_listing ix_directory"]}');
INSERT INTO public.compat_troupe_cluster VALUES ('troupe:cluster', 0, 0, 12884901890, 1, '{"generation":0,"standalone":{"version":"3ec7bade","beat":"a2081c3b","holder":"5b58f2c19a3a5855","term":3,"program":{"game":"mygame","dev":true,"build":"1a2ddf46305082c9"},"until":1798915906878,"released":true,"indexes":"dde7a7f2d8bf0086","errors":[{"id":"e1e5bfdb","message":"room: paused","details":"actor: table/resumed","count":2,"last":"2027-01-02T18:51:46.827379665Z"}]}}');


--
-- Data for Name: compat_troupe_queue; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_queue VALUES ('0006641abf414bd5/01/0000000000000007', 0, 0, 0, 1, '{"subject":"game.player.@in=20stream.event.loot","header":{"Content-Type":["application/json"],"Troupe-At":["1798915906013664"],"Troupe-Number":["1"],"Troupe-Proto":["{\"crc\":2711685874,\"types\":{\"troupe.openpb.Bag\":{\"best\":{\"n\":4,\"e\":\"len\",\"f\":{\"Sort\":{\"f\":{\"Potion\":{\"n\":3,\"e\":\"len\"}}},\"id\":{\"n\":1},\"max_uses\":{\"n\":6},\"rarity\":{\"n\":5}}},\"counts\":{\"n\":5,\"e\":\"len:\"},\"icon\":{\"n\":7,\"e\":\"len\"},\"items\":{\"n\":2,\"e\":\":len\",\"f\":{\"Sort\":{\"f\":{\"Gem\":{\"n\":4,\"e\":\"len\",\"f\":{\"Sort\":{\"f\":{\"Potion\":{\"n\":3,\"e\":\"len\"}}},\"id\":{\"n\":1},\"max_uses\":{\"n\":6},\"rarity\":{\"n\":5}}}}},\"id\":{\"n\":1},\"max_uses\":{\"n\":6},\"rarity\":{\"n\":5}}},\"name\":{\"n\":1,\"e\":\"len\"},\"note\":{\"n\":8,\"e\":\"len\"},\"odds\":{\"n\":6,\"e\":\":double\"},\"opened\":{\"n\":10,\"e\":\"len\"},\"tags\":{\"n\":9,\"e\":\"len\"},\"worn\":{\"n\":3,\"e\":\"len\",\"f\":{\"Sort\":{\"f\":{\"Attack\":{\"n\":2}}},\"id\":{\"n\":1},\"max_uses\":{\"n\":6},\"rarity\":{\"n\":5}}}}},\"binary\":{\"troupe.openpb.Bag\":{\"\":\"CglpbiBzdHJlYW0SDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw==\"}}}"],"Troupe-Stored":["1798915906023911686"]},"data":"eyJiZXN0Ijp7IlNvcnQiOnsiUG90aW9uIjoi6I2v5rC0In0sImlkIjo5MjIzMzcyMDM2ODU0Nzc1ODA3LCJyYXJpdHkiOjF9LCJjb3VudHMiOnsiIjotMSwiYXJyb3dzIjoyMH0sImljb24iOiJBUDg9IiwiaXRlbXMiOnsiLTEiOnt9LCI5MDA3MTk5MjU0NzQwOTkzIjp7IlNvcnQiOnsiR2VtIjp7IlNvcnQiOnsiUG90aW9uIjoi6I2v5rC0In0sImlkIjo5MjIzMzcyMDM2ODU0Nzc1ODA3LCJyYXJpdHkiOjF9fSwiaWQiOi05MjIzMzcyMDM2ODU0Nzc1ODA4fX0sIm5hbWUiOiJpbiBzdHJlYW0iLCJvZGRzIjp7InRydWUiOjAuMX0sInRhZ3MiOlsiYiIsIiIsImEiXSwid29ybiI6W3siU29ydCI6eyJBdHRhY2siOjB9LCJpZCI6Mn0seyJpZCI6MSwibWF4X3VzZXMiOjB9XX0="}');
INSERT INTO public.compat_troupe_queue VALUES ('0', 0, 0, 12884901888, 1, '{"generation":1798915900918741,"ends":{"-1":{"Era":0,"Seq":0},"0":{"Era":1798915900885883,"Seq":7}},"consumers":[{"name":"analytics-loot","filter":"game.*.*.event.loot","next":7}]}');


--
-- Data for Name: compat_troupe_room; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_room VALUES ('table/@open', 0, 0, 3770042560655917063, 1, '{"Due":"2076-12-20T18:51:40.82468026+00:00","Members":[{"Player":{"Kind":"player","Node":"","ID":0,"Name":"open1"},"Name":"","Status":0,"Since":"2027-01-02T18:51:40.82468026+00:00","Number":0,"Pass":7223204244184881543,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z","Stake":90,"Bet":10,"Paid":100},{"Player":{"Kind":"player","Node":"","ID":0,"Name":"open2"},"Name":"","Status":0,"Since":"2027-01-02T18:51:40.834698475+00:00","Number":0,"Pass":6830504655180964325,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z","Stake":180,"Bet":20,"Paid":200},{"Player":{"Kind":"player","Node":"","ID":0,"Name":"open4"},"Name":"","Status":0,"Since":"2027-01-02T18:51:40.94319504+00:00","Number":0,"Pass":6293685076650378736,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z","Stake":360,"Bet":40,"Paid":400}],"Opened":"2027-01-02T18:51:40.824675501+00:00","LastNumber":0,"Mode":"open","Remember":true,"Ended":"0001-01-01T00:00:00Z","Deleted":"0001-01-01T00:00:00Z","Aborted":false,"Finished":false,"TimeoutSet":"0001-01-01T00:00:00Z","Timeout":0,"Node":"","Pauses":null,"Sessions":null,"MaxPlayers":5,"Access":3,"Label":"牌桌 open","Pot":100}', 3375715900824680);
INSERT INTO public.compat_troupe_room VALUES ('table/@resumed', 0, 0, 3256000615380356665, 1, '{"Due":"2027-01-02T18:53:46.82734002+00:00","Members":[{"Player":{"Kind":"player","Node":"","ID":0,"Name":"resumed1"},"Name":"","Status":0,"Since":"2027-01-02T18:51:40.913110819+00:00","Number":0,"Pass":7965318084167465246,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z","Stake":90,"Bet":10,"Paid":100},{"Player":{"Kind":"player","Node":"","ID":0,"Name":"resumed2"},"Name":"","Status":0,"Since":"2027-01-02T18:51:46.827412787+00:00","Number":0,"Pass":1302115526898863054,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z","Stake":180,"Bet":20,"Paid":200,"Left":true},{"Player":{"Kind":"player","Node":"","ID":0,"Name":"resumed4"},"Name":"","Status":0,"Since":"2027-01-02T18:51:46.002686646+00:00","Number":0,"Pass":1416939612900269133,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z","Stake":360,"Bet":40,"Paid":400}],"Opened":"2027-01-02T18:51:40.913067417+00:00","LastNumber":0,"Mode":"resumed","Remember":true,"Ended":"0001-01-01T00:00:00Z","Deleted":"0001-01-01T00:00:00Z","Aborted":false,"Finished":false,"TimeoutSet":"0001-01-01T00:00:00Z","Timeout":0,"Node":"","Pauses":null,"Sessions":null,"MaxPlayers":5,"Access":3,"Label":"牌桌 resumed","Owed":[{"Player":{"Kind":"player","Node":"","ID":0,"Name":"resumed3"},"Name":"","Status":2,"Since":"2027-01-02T18:51:45.978404223+00:00","Number":0,"Pass":5646355297340981799,"Outcome":{"Seat":2,"Mode":"resumed","Gone":true,"Aborted":false,"Value":"{\"@proto\":{\"types\":{\"troupe.openpb.Bag\":{\"best\":{\"n\":4,\"e\":\"len\",\"f\":{\"Sort\":{\"f\":{\"Potion\":{\"n\":3,\"e\":\"len\"}}},\"id\":{\"n\":1},\"max_uses\":{\"n\":6},\"rarity\":{\"n\":5}}},\"counts\":{\"n\":5,\"e\":\"len:\"},\"icon\":{\"n\":7,\"e\":\"len\"},\"items\":{\"n\":2,\"e\":\":len\",\"f\":{\"Sort\":{\"f\":{\"Gem\":{\"n\":4,\"e\":\"len\",\"f\":{\"Sort\":{\"f\":{\"Potion\":{\"n\":3,\"e\":\"len\"}}},\"id\":{\"n\":1},\"max_uses\":{\"n\":6},\"rarity\":{\"n\":5}}}}},\"id\":{\"n\":1},\"max_uses\":{\"n\":6},\"rarity\":{\"n\":5}}},\"name\":{\"n\":1,\"e\":\"len\"},\"note\":{\"n\":8,\"e\":\"len\"},\"odds\":{\"n\":6,\"e\":\":double\"},\"opened\":{\"n\":10,\"e\":\"len\"},\"tags\":{\"n\":9,\"e\":\"len\"},\"worn\":{\"n\":3,\"e\":\"len\",\"f\":{\"Sort\":{\"f\":{\"Attack\":{\"n\":2}}},\"id\":{\"n\":1},\"max_uses\":{\"n\":6},\"rarity\":{\"n\":5}}}}},\"binary\":{\"troupe.openpb.Bag\":{\"\":\"CgdyZXN1bWVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\"}}},\"best\":{\"Sort\":{\"Potion\":\"药水\"},\"id\":9223372036854775807,\"rarity\":1},\"counts\":{\"\":-1,\"arrows\":20},\"icon\":\"AP8=\",\"items\":{\"-1\":{},\"9007199254740993\":{\"Sort\":{\"Gem\":{\"Sort\":{\"Potion\":\"药水\"},\"id\":9223372036854775807,\"rarity\":1}},\"id\":-9223372036854775808}},\"name\":\"resumed\",\"odds\":{\"true\":0.1},\"tags\":[\"b\",\"\",\"a\"],\"worn\":[{\"Sort\":{\"Attack\":0},\"id\":2},{\"id\":1,\"max_uses\":0}]}","Payout":270,"Paid":300,"Vacated":true},"Done":false,"Failures":1,"Retry":"2027-01-02T18:51:46.998330027+00:00","Paid":300}],"Pot":100,"Paused":"2027-01-02T18:51:46.827343817+00:00","PauseCause":"it cannot load: troupe: bad configuration: room.Rules.Grace is 1s, want at least 10s"}', 1798916026827340);
INSERT INTO public.compat_troupe_room VALUES ('table/@aborted', 0, 0, 2893277368797679325, 1, '{"Due":"2027-01-02T18:53:46.811029356+00:00","Members":[{"Player":{"Kind":"player","Node":"","ID":0,"Name":"aborted1"},"Name":"","Status":0,"Since":"2027-01-02T18:51:40.870329839+00:00","Number":0,"Pass":2920989075403629268,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z","Stake":90,"Bet":10,"Paid":100},{"Player":{"Kind":"player","Node":"","ID":0,"Name":"aborted2"},"Name":"","Status":0,"Since":"2027-01-02T18:51:46.811728467+00:00","Number":0,"Pass":7070240568243151383,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z","Stake":180,"Bet":20,"Paid":200,"Left":true},{"Player":{"Kind":"player","Node":"","ID":0,"Name":"aborted4"},"Name":"","Status":0,"Since":"2027-01-02T18:51:45.971913803+00:00","Number":0,"Pass":6473699510656358659,"Outcome":null,"Done":false,"Failures":0,"Retry":"0001-01-01T00:00:00Z","Stake":360,"Bet":40,"Paid":400}],"Opened":"2027-01-02T18:51:40.87032528+00:00","LastNumber":0,"Mode":"aborted","Remember":true,"Ended":"0001-01-01T00:00:00Z","Deleted":"0001-01-01T00:00:00Z","Aborted":false,"Finished":false,"TimeoutSet":"0001-01-01T00:00:00Z","Timeout":0,"Node":"","Pauses":null,"Sessions":null,"MaxPlayers":5,"Access":3,"Label":"牌桌 aborted","Owed":[{"Player":{"Kind":"player","Node":"","ID":0,"Name":"aborted3"},"Name":"","Status":2,"Since":"2027-01-02T18:51:45.956064554+00:00","Number":0,"Pass":7510008625355178675,"Outcome":{"Seat":2,"Mode":"aborted","Gone":true,"Aborted":false,"Value":"{\"@proto\":{\"types\":{\"troupe.openpb.Bag\":{\"best\":{\"n\":4,\"e\":\"len\",\"f\":{\"Sort\":{\"f\":{\"Potion\":{\"n\":3,\"e\":\"len\"}}},\"id\":{\"n\":1},\"max_uses\":{\"n\":6},\"rarity\":{\"n\":5}}},\"counts\":{\"n\":5,\"e\":\"len:\"},\"icon\":{\"n\":7,\"e\":\"len\"},\"items\":{\"n\":2,\"e\":\":len\",\"f\":{\"Sort\":{\"f\":{\"Gem\":{\"n\":4,\"e\":\"len\",\"f\":{\"Sort\":{\"f\":{\"Potion\":{\"n\":3,\"e\":\"len\"}}},\"id\":{\"n\":1},\"max_uses\":{\"n\":6},\"rarity\":{\"n\":5}}}}},\"id\":{\"n\":1},\"max_uses\":{\"n\":6},\"rarity\":{\"n\":5}}},\"name\":{\"n\":1,\"e\":\"len\"},\"note\":{\"n\":8,\"e\":\"len\"},\"odds\":{\"n\":6,\"e\":\":double\"},\"opened\":{\"n\":10,\"e\":\"len\"},\"tags\":{\"n\":9,\"e\":\"len\"},\"worn\":{\"n\":3,\"e\":\"len\",\"f\":{\"Sort\":{\"f\":{\"Attack\":{\"n\":2}}},\"id\":{\"n\":1},\"max_uses\":{\"n\":6},\"rarity\":{\"n\":5}}}}},\"binary\":{\"troupe.openpb.Bag\":{\"\":\"CgdhYm9ydGVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\"}}},\"best\":{\"Sort\":{\"Potion\":\"药水\"},\"id\":9223372036854775807,\"rarity\":1},\"counts\":{\"\":-1,\"arrows\":20},\"icon\":\"AP8=\",\"items\":{\"-1\":{},\"9007199254740993\":{\"Sort\":{\"Gem\":{\"Sort\":{\"Potion\":\"药水\"},\"id\":9223372036854775807,\"rarity\":1}},\"id\":-9223372036854775808}},\"name\":\"aborted\",\"odds\":{\"true\":0.1},\"tags\":[\"b\",\"\",\"a\"],\"worn\":[{\"Sort\":{\"Attack\":0},\"id\":2},{\"id\":1,\"max_uses\":0}]}","Payout":270,"Paid":300,"Vacated":true},"Done":false,"Failures":1,"Retry":"2027-01-02T18:51:46.968624585+00:00","Paid":300}],"Pot":100,"Paused":"2027-01-02T18:51:46.811035177+00:00","PauseCause":"it cannot load: troupe: bad configuration: room.Rules.Grace is 1s, want at least 10s"}', 1798916026811029);


--
-- Data for Name: compat_troupe_room_listing; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_room_listing VALUES ('table/@open', 0, 0, 2565083958140207111, 1, '{"Directory":"table:open","Label":"牌桌 open","Players":3,"Free":2,"MaxPlayers":5,"Due":"2076-12-20T18:51:40.82468026+00:00","Avoided":true}', 'table:open');
INSERT INTO public.compat_troupe_room_listing VALUES ('table/@aborted', 0, 0, 4049668377919039076, 1, '{"Directory":"","Label":"","Players":0,"Free":0,"MaxPlayers":0,"Due":"0001-01-01T00:00:00Z"}', '');
INSERT INTO public.compat_troupe_room_listing VALUES ('table/@resumed', 0, 0, 3486254551187870835, 1, '{"Directory":"","Label":"","Players":0,"Free":0,"MaxPlayers":0,"Due":"0001-01-01T00:00:00Z"}', '');


--
-- Data for Name: compat_troupe_room_outages; Type: TABLE DATA; Schema: public; Owner: -
--

INSERT INTO public.compat_troupe_room_outages VALUES ('troupe.room.watchdog/0', 0, 0, 13280028907, 1, '{"Checked":"2027-01-02T18:51:46.845244955+00:00","Outages":[{"Start":"2027-01-02T18:51:45.842900887+00:00","End":"2027-01-02T18:51:45.945313534+00:00","Length":102412647},{"Start":"2027-01-02T18:51:46.698124033+00:00","End":"2027-01-02T18:51:46.809014959+00:00","Length":110890926}]}');


--
-- Name: compat_bag compat_bag_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_bag
    ADD CONSTRAINT compat_bag_pkey PRIMARY KEY (doc_key);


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
-- Name: compat_troupe_queue compat_troupe_queue_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_queue
    ADD CONSTRAINT compat_troupe_queue_pkey PRIMARY KEY (doc_key);


--
-- Name: compat_troupe_room_listing compat_troupe_room_listing_pkey; Type: CONSTRAINT; Schema: public; Owner: -
--

ALTER TABLE ONLY public.compat_troupe_room_listing
    ADD CONSTRAINT compat_troupe_room_listing_pkey PRIMARY KEY (doc_key);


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
-- Name: compat_player_ix_outbox_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_player_ix_outbox_due ON public.compat_player USING btree (ix_outbox_due, doc_key);


--
-- Name: compat_troupe_room_ix_due; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_room_ix_due ON public.compat_troupe_room USING btree (ix_due, doc_key);


--
-- Name: compat_troupe_room_listing_ix_directory; Type: INDEX; Schema: public; Owner: -
--

CREATE INDEX compat_troupe_room_listing_ix_directory ON public.compat_troupe_room_listing USING btree (ix_directory, doc_key);


--
-- PostgreSQL database dump complete
--



/*M!999999\- enable the sandbox mode */ 
-- MariaDB dump 10.19  Distrib 10.11.19-MariaDB, for debian-linux-gnu (x86_64)
--
-- Host: 127.0.0.1    Database: proctest_8346104382643642052
-- ------------------------------------------------------
-- Server version	10.11.19-MariaDB-0+deb12u1

/*!40101 SET @OLD_CHARACTER_SET_CLIENT=@@CHARACTER_SET_CLIENT */;
/*!40101 SET @OLD_CHARACTER_SET_RESULTS=@@CHARACTER_SET_RESULTS */;
/*!40101 SET @OLD_COLLATION_CONNECTION=@@COLLATION_CONNECTION */;
/*!40101 SET NAMES utf8mb4 */;
/*!40103 SET @OLD_TIME_ZONE=@@TIME_ZONE */;
/*!40103 SET TIME_ZONE='+00:00' */;
/*!40014 SET @OLD_UNIQUE_CHECKS=@@UNIQUE_CHECKS, UNIQUE_CHECKS=0 */;
/*!40014 SET @OLD_FOREIGN_KEY_CHECKS=@@FOREIGN_KEY_CHECKS, FOREIGN_KEY_CHECKS=0 */;
/*!40101 SET @OLD_SQL_MODE=@@SQL_MODE, SQL_MODE='NO_AUTO_VALUE_ON_ZERO' */;
/*!40111 SET @OLD_SQL_NOTES=@@SQL_NOTES, SQL_NOTES=0 */;

--
-- Table structure for table `compat_gate_keys`
--

DROP TABLE IF EXISTS `compat_gate_keys`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_gate_keys` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_gate_keys`
--

LOCK TABLES `compat_gate_keys` WRITE;
/*!40000 ALTER TABLE `compat_gate_keys` DISABLE KEYS */;
INSERT INTO `compat_gate_keys` VALUES
(0x676174655F6B6579732F30,1,261,4294967296,1,'{\"Secret\":\"3/MQw32SRwEgeRt93IeYdABai+XZ+21jcOQUa947MWw=\"}');
/*!40000 ALTER TABLE `compat_gate_keys` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_mq`
--

DROP TABLE IF EXISTS `compat_mq`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_mq` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_mq`
--

LOCK TABLES `compat_mq` WRITE;
/*!40000 ALTER TABLE `compat_mq` DISABLE KEYS */;
INSERT INTO `compat_mq` VALUES
(0x6D712F30,1,269,4294967302,1,'{\"Era\":1799533199180361,\"Floor\":41,\"Read\":41,\"ReadAt\":1799533320979620399,\"Late\":[{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":1,\"Name\":\"\"},\"Next\":20},{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":2,\"Name\":\"\"},\"Next\":21},{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":5,\"Name\":\"\"},\"Next\":34}],\"Layout\":{\"Cluster\":1,\"Servers\":[\"n1\"],\"From\":\"\"},\"Raises\":[{\"To\":2,\"Ends\":[{\"Era\":1799533199180361,\"Seq\":41}],\"At\":1799533320981387}]}'),
(0x6D712F302F706175736564,1,269,4294967299,1,'{\"Era\":1799533199180361,\"Floor\":1,\"Read\":41,\"ReadAt\":1799533318225967000,\"Late\":[{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":8,\"Name\":\"\"},\"Next\":0}],\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D712F322F706175736564,1,281,4294967299,1,'{\"Era\":1799533318314928,\"Floor\":1,\"Read\":5,\"ReadAt\":1799533321592470000,\"Late\":null,\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D712F332F706175736564,1,280,4294967299,1,'{\"Era\":1799533318373517,\"Floor\":1,\"Read\":4,\"ReadAt\":1799533321557139000,\"Late\":null,\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D715F706172746974696F6E2F32,1,281,4294967298,1,'{\"Era\":1799533318314928,\"Floor\":5,\"Read\":5,\"ReadAt\":1799533321628199601,\"Late\":[{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":2,\"Name\":\"\"},\"Next\":2}],\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D715F706172746974696F6E2F33,1,280,4294967298,1,'{\"Era\":1799533318373517,\"Floor\":4,\"Read\":4,\"ReadAt\":1799533321627524665,\"Late\":[{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":1,\"Name\":\"\"},\"Next\":2}],\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}');
/*!40000 ALTER TABLE `compat_mq` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_player`
--

DROP TABLE IF EXISTS `compat_player`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_player` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_outbox_due` bigint(20) DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_player_ix_outbox_due` (`ix_outbox_due`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_player`
--

LOCK TABLES `compat_player` WRITE;
/*!40000 ALTER TABLE `compat_player` DISABLE KEYS */;
INSERT INTO `compat_player` VALUES
(0x706C617965722F31,1,272,4294967296,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":1,\"Received\":[{\"Note\":\"processed, and purged to the history\",\"Gold\":1}],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1799533199180361,\"Seq\":5},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F32,1,271,4294967296,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":1,\"Received\":[{\"Note\":\"processed, and purged to the history\",\"Gold\":1}],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1799533199180361,\"Seq\":6},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F33,1,268,4294967310,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":-256318,\"Received\":null,\"Outbox\":{\"Due\":1799533324557139,\"Sent\":20,\"SentAt\":1799533321624824,\"Last\":{\"Era\":1799533199180361,\"Seq\":37},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":[{\"Number\":16,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":1,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CiQKIGluIGEgcGFydGl0aW9uIGFuZCBpbiB0aGUgb3V0Ym94EBA=\",\"At\":1799533321557139,\"Trace\":\"\"},{\"Number\":17,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":2,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CiQKIGluIGEgcGFydGl0aW9uIGFuZCBpbiB0aGUgb3V0Ym94EBA=\",\"At\":1799533321592470,\"Trace\":\"\"},{\"Number\":18,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":1,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"ChEKDWluIHRoZSBvdXRib3gQIA==\",\"At\":1799533321606770,\"Trace\":\"\"},{\"Number\":19,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":2,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"ChEKDWluIHRoZSBvdXRib3gQIA==\",\"At\":1799533321617201,\"Trace\":\"\"},{\"Number\":20,\"To\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Method\":\"spent\",\"Args\":\"eyJOb3RlIjoiZXZlbnQgaW4gdGhlIG91dGJveCIsIkdvbGQiOjEzMTA3Mn0=\",\"At\":1799533321624824,\"Trace\":\"\"}],\"Deleted\":false}}',1799533324557139),
(0x706C617965722F34,1,274,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":192,\"Received\":[{\"Note\":\"processed, in the main stream\",\"Gold\":64},{\"Note\":\"processed, in a partition\",\"Gold\":128}],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1799533199180361,\"Seq\":37},\"Partitions\":2,\"InPartition\":{\"Era\":1799533318314928,\"Seq\":3},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F34383233363333303537343135313930,1,78,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"zone\",\"Room\":\"coast\",\"Seat\":0,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"zone\",\"Node\":\"\",\"ID\":0,\"Name\":\"coast\"},\"Pass\":2350504912071071940,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":0,\"Received\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F36,1,283,4294967299,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":-1792,\"Received\":null,\"Outbox\":{\"Due\":1799533351630182,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":[{\"Number\":0,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":7,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"ChkKFGR1ZSBpbiB0aGUgeWVhciAyMjAwEIAI\",\"At\":7258118400000000,\"Trace\":\"\"},{\"Number\":0,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":7,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"Cg4KCW92ZXJkdWUgMhCABA==\",\"At\":1799533351631182,\"Trace\":\"\"},{\"Number\":0,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":7,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"Cg4KCW92ZXJkdWUgMRCAAg==\",\"At\":1799533351630182,\"Trace\":\"\"}],\"Deleted\":false}}',1799533351630182),
(0x706C617965722F38,1,38,4294967297,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":0,\"Received\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1799533199180361,\"Seq\":8},\"Out\":null,\"Deleted\":false}}',0),
(0x74726F7570653A436865636B53617665,0,0,77309411329,1,NULL,NULL);
/*!40000 ALTER TABLE `compat_player` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_rollout`
--

DROP TABLE IF EXISTS `compat_rollout`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_rollout` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_set` varbinary(255) DEFAULT '',
  PRIMARY KEY (`doc_key`),
  KEY `compat_rollout_ix_set` (`ix_set`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_rollout`
--

LOCK TABLES `compat_rollout` WRITE;
/*!40000 ALTER TABLE `compat_rollout` DISABLE KEYS */;
INSERT INTO `compat_rollout` VALUES
(0x726F6C6C6F75742F407461626C6573,1,270,4294967296,1,'{\"Set\":\"tables\",\"Seq\":1799533236257,\"Base\":{\"ID\":\"44672d2ccbb624ad\",\"Act\":1799533236257},\"Next\":{\"ID\":\"\",\"Act\":0},\"Reach\":{\"Nodes\":null,\"Since\":0,\"Share\":0,\"Only\":null},\"Before\":[{\"ID\":\"\",\"Act\":0},{\"ID\":\"062533ce62f6e074\",\"Act\":1799533235429}],\"Kept\":[{\"ID\":\"062533ce62f6e074\",\"Bytes\":41},{\"ID\":\"44672d2ccbb624ad\",\"Bytes\":36}],\"Acts\":[{\"At\":\"2027-01-09T22:20:35.429527963+00:00\",\"By\":\"\",\"Do\":\"apply\",\"Version\":\"062533ce62f6e074\",\"To\":\"\",\"Why\":\"new names\"},{\"At\":\"2027-01-09T22:20:36.169118192+00:00\",\"By\":\"rollout\",\"Do\":\"baseline\",\"Version\":\"da4ae07b03a76ef6\",\"To\":\"\",\"Why\":\"\"},{\"At\":\"2027-01-09T22:20:36.257469884+00:00\",\"By\":\"\",\"Do\":\"apply\",\"Version\":\"44672d2ccbb624ad\",\"To\":\"\",\"Why\":\"new names\"}],\"Taken\":null}',0x7461626C6573);
/*!40000 ALTER TABLE `compat_rollout` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_rollout_part`
--

DROP TABLE IF EXISTS `compat_rollout_part`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_rollout_part` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_of` varbinary(255) DEFAULT '',
  PRIMARY KEY (`doc_key`),
  KEY `compat_rollout_part_ix_of` (`ix_of`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_rollout_part`
--

LOCK TABLES `compat_rollout_part` WRITE;
/*!40000 ALTER TABLE `compat_rollout_part` DISABLE KEYS */;
INSERT INTO `compat_rollout_part` VALUES
(0x7461626C65732F303632353333636536326636653037342F30303030,1,23,4294967297,1,'{\"Of\":\"tables/062533ce62f6e074\",\"N\":0,\"Data\":\"CUl0ZW1zLmNzdh5JRCxOYW1lDQoxLMlw6WUNCjIsQ5x1ciBkkm9yDQo=\"}',0x7461626C65732F30363235333363653632663665303734),
(0x7461626C65732F343436373264326363626236323461642F30303030,1,23,4294967297,1,'{\"Of\":\"tables/44672d2ccbb624ad\",\"N\":0,\"Data\":\"CUl0ZW1zLmNzdhlJRCxOYW1lDQoxLLOkvaMNCjIs0qnLrg0K\"}',0x7461626C65732F34343637326432636362623632346164);
/*!40000 ALTER TABLE `compat_rollout_part` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_account`
--

DROP TABLE IF EXISTS `compat_troupe_account`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_account` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_due` bigint(20) DEFAULT 0,
  `ix_failed` bigint(20) DEFAULT 0,
  `ix_erased` bigint(20) DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_troupe_account_ix_due` (`ix_due`,`doc_key`),
  KEY `compat_troupe_account_ix_failed` (`ix_failed`,`doc_key`),
  KEY `compat_troupe_account_ix_erased` (`ix_erased`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_account`
--

LOCK TABLES `compat_troupe_account` WRITE;
/*!40000 ALTER TABLE `compat_troupe_account` DISABLE KEYS */;
INSERT INTO `compat_troupe_account` VALUES
(0x74726F7570655F6163636F756E742F34383233363333303537343135313930,1,50,4294967298,1,'{\"Version\":2,\"ID\":4823633057415190,\"Name\":\"Ann\",\"Email\":\"\",\"Created\":\"2027-01-09T22:20:11.672991493Z\",\"Password\":\"$argon2id$v=19$m=19456,t=2,p=1$+cE5FlLfPHoNgsa2oqRSjQ$xXiBFxs0iweAIRh5sE3a13xRt0sKQ6FIpVuYz3aNvu4\",\"Links\":null,\"Characters\":[{\"Player\":4823633057415190,\"Realm\":\"\",\"Key\":\"\"}],\"Devices\":[{\"ID\":\"VVIZU5P72MRL\",\"Hash\":\"e57daccffc45ac88b29182169760c9fc6c0e08ec2f40f2252b4264f16c221f35\",\"Used\":\"2027-01-09T22:20:11.672995509Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false},{\"ID\":\"GXCSS35F2IR5\",\"Hash\":\"2d22f41dd9b2db2522c1d93bbc29516dce6a0c25ab3d5ab1eb05912ea61ad336\",\"Used\":\"2027-01-09T22:20:34.936448171Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0,\"Confirmed\":\"\",\"Unlinked\":null,\"Requested\":\"0001-01-01T00:00:00Z\"}',0,0,0),
(0x74726F7570655F6163636F756E742F35373237313433333030333432343130,1,74,4294967297,1,'{\"Version\":1,\"ID\":5727143300342410,\"Name\":\"Cid\",\"Email\":\"\",\"Created\":\"2027-01-09T22:20:24.609567451Z\",\"Password\":\"$argon2id$v=19$m=19456,t=2,p=1$JEHyrprozvpwLBw/irIIVg$365tSS37bN21P3Kh5Oait5VHSL3iP3fJM0XyTlXEcmU\",\"Links\":null,\"Characters\":[{\"Player\":5727143300342410,\"Realm\":\"\",\"Key\":\"\"}],\"Devices\":[{\"ID\":\"LPMRHBBLNMZA\",\"Hash\":\"781370e731cb5aa443d60ad3c50d35af3df83f6b6a473ee12486e38e208ff2a1\",\"Used\":\"2027-01-09T22:20:24.609569815Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0,\"Confirmed\":\"\",\"Unlinked\":null,\"Requested\":\"0001-01-01T00:00:00Z\"}',0,0,0),
(0x74726F7570655F6163636F756E742F37343639303736393539343231323130,1,62,4294967297,1,'{\"Version\":1,\"ID\":7469076959421210,\"Name\":\"水手鲍勃\",\"Email\":\"\",\"Created\":\"2027-01-09T22:20:18.07899248Z\",\"Password\":\"$argon2id$v=19$m=19456,t=2,p=1$ikZ8RQF/YBot2fAVRoj5tA$jaXBF2qs4nQCarsJhCGkkGdfpnBr07ooXYBUnpcILQw\",\"Links\":null,\"Characters\":[{\"Player\":7469076959421210,\"Realm\":\"\",\"Key\":\"\"}],\"Devices\":[{\"ID\":\"5I7AL75MRSG3\",\"Hash\":\"4d6212fb1d86c3328294e5e41fb7b607b929ec77e0ba289939eea44cce3c60e7\",\"Used\":\"2027-01-09T22:20:18.078994403Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0,\"Confirmed\":\"\",\"Unlinked\":null,\"Requested\":\"0001-01-01T00:00:00Z\"}',0,0,0);
/*!40000 ALTER TABLE `compat_troupe_account` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_account_claim`
--

DROP TABLE IF EXISTS `compat_troupe_account_claim`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_account_claim` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_account_claim`
--

LOCK TABLES `compat_troupe_account_claim` WRITE;
/*!40000 ALTER TABLE `compat_troupe_account_claim` DISABLE KEYS */;
INSERT INTO `compat_troupe_account_claim` VALUES
(0x74726F7570655F6163636F756E745F636C61696D2F4035316335626534363233616335373837393364363464633930643365623432346665616565306439623239306531663331363262623565656638313962613338,1,51,4294967297,1,'{\"Account\":4823633057415190}'),
(0x74726F7570655F6163636F756E745F636C61696D2F4038623831643232656565326262343762323264393636326332363431333362636664613434393837333037313533376431343762646364613839303733336237,1,75,4294967297,1,'{\"Account\":5727143300342410}'),
(0x74726F7570655F6163636F756E745F636C61696D2F4061366435376266333932326334663464633262336531313936306537613731386463386165363233383065316334333137336636633838366135373933393164,1,63,4294967297,1,'{\"Account\":7469076959421210}');
/*!40000 ALTER TABLE `compat_troupe_account_claim` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_account_search`
--

DROP TABLE IF EXISTS `compat_troupe_account_search`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_account_search` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_account` bigint(20) DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_troupe_account_search_ix_account` (`ix_account`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_account_search`
--

LOCK TABLES `compat_troupe_account_search` WRITE;
/*!40000 ALTER TABLE `compat_troupe_account_search` DISABLE KEYS */;
INSERT INTO `compat_troupe_account_search` VALUES
(0x30616E6E2034383233363333303537343135313930,0,0,0,0,'{}',4823633057415190),
(0x306369642035373237313433333030333432343130,0,0,0,0,'{}',5727143300342410),
(0x30E6B0B4E6898BE9B28DE58B832037343639303736393539343231323130,0,0,0,0,'{}',7469076959421210),
(0x31E58B832037343639303736393539343231323130,0,0,0,0,'{}',7469076959421210),
(0x31E6898BE9B28DE58B832037343639303736393539343231323130,0,0,0,0,'{}',7469076959421210),
(0x31E9B28DE58B832037343639303736393539343231323130,0,0,0,0,'{}',7469076959421210),
(0x32636F6D706C657465,0,0,0,0,'{}',1),
(0x3272756E203235352036545854594941335542484D3659565157475753524242583344,0,0,0,0,'{}',1),
(0x346E657720313739393533333231313637323939313439332034383233363333303537343135313930,0,0,0,0,'{}',-1),
(0x346E657720313739393533333231383037383939323438302037343639303736393539343231323130,0,0,0,0,'{}',-1),
(0x346E657720313739393533333232343630393536373435312035373237313433333030333432343130,0,0,0,0,'{}',-1);
/*!40000 ALTER TABLE `compat_troupe_account_search` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_clock`
--

DROP TABLE IF EXISTS `compat_troupe_clock`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_clock` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_clock`
--

LOCK TABLES `compat_troupe_clock` WRITE;
/*!40000 ALTER TABLE `compat_troupe_clock` DISABLE KEYS */;
INSERT INTO `compat_troupe_clock` VALUES
(0x7265666572656E6365,0,0,12884901889,1,'{\"time\":\"2027-01-09T22:21:41.553923415Z\",\"revision\":0}');
/*!40000 ALTER TABLE `compat_troupe_clock` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_cluster`
--

DROP TABLE IF EXISTS `compat_troupe_cluster`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_cluster` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_cluster`
--

LOCK TABLES `compat_troupe_cluster` WRITE;
/*!40000 ALTER TABLE `compat_troupe_cluster` DISABLE KEYS */;
INSERT INTO `compat_troupe_cluster` VALUES
(0x74726F7570653A636C7573746572,0,0,184683593729,1,'{\"name\":\"harbor\",\"id\":\"ce040e8f693c69b4\",\"generation\":1,\"node\":\"n1\",\"heartbeat\":\"37b1240787137c62\",\"index\":279,\"at\":1799533320680}'),
(0x74726F7570653A70726F62653A30,0,0,17179869185,1,'{\"padding\":\"................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................\"}'),
(0x74726F7570653A73657373696F6E73,0,0,12884901888,0,NULL);
/*!40000 ALTER TABLE `compat_troupe_cluster` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_purge`
--

DROP TABLE IF EXISTS `compat_troupe_purge`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_purge` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_purge`
--

LOCK TABLES `compat_troupe_purge` WRITE;
/*!40000 ALTER TABLE `compat_troupe_purge` DISABLE KEYS */;
INSERT INTO `compat_troupe_purge` VALUES
(0x74726F7570655F726F6F6D2F,0,0,4294967299,1,'{\"Next\":\"2027-01-10T22:21:47.934067307Z\",\"Listing\":false,\"After\":\"\",\"Pages\":0}'),
(0x7A6F6E652F,0,0,4294967299,1,'{\"Next\":\"2027-01-10T22:21:47.775973864Z\",\"Listing\":false,\"After\":\"\",\"Pages\":0}');
/*!40000 ALTER TABLE `compat_troupe_purge` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_room`
--

DROP TABLE IF EXISTS `compat_troupe_room`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_room` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_due` bigint(20) DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_troupe_room_ix_due` (`ix_due`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_room`
--

LOCK TABLES `compat_troupe_room` WRITE;
/*!40000 ALTER TABLE `compat_troupe_room` DISABLE KEYS */;
INSERT INTO `compat_troupe_room` VALUES
(0x7A6F6E652F40636F617374,1,124,4294967299,1,'{\"Due\":\"2027-01-09T22:22:06.33804205+00:00\",\"Members\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":4823633057415190,\"Name\":\"\"},\"Status\":0,\"Since\":\"2027-01-09T22:20:35.274654651+00:00\",\"Pass\":2350504912071071940}],\"Opened\":\"2027-01-09T22:20:25.823696748+00:00\",\"LastNumber\":0,\"Mode\":\"\",\"Remember\":true,\"Ended\":\"0001-01-01T00:00:00Z\",\"Deleted\":\"0001-01-01T00:00:00Z\",\"Aborted\":false,\"Finished\":false,\"TimeoutSet\":\"0001-01-01T00:00:00Z\",\"Timeout\":0,\"Node\":\"\",\"Pauses\":null,\"Sessions\":[[-9196901316360134585]],\"MaxPlayers\":1,\"MaxPause\":86400000000000,\"Stopped\":\"2027-01-09T22:21:56.33804205+00:00\"}',1799533326338042);
/*!40000 ALTER TABLE `compat_troupe_room` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_room_outages`
--

DROP TABLE IF EXISTS `compat_troupe_room_outages`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_room_outages` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_room_outages`
--

LOCK TABLES `compat_troupe_room_outages` WRITE;
/*!40000 ALTER TABLE `compat_troupe_room_outages` DISABLE KEYS */;
INSERT INTO `compat_troupe_room_outages` VALUES
(0x74726F7570652E726F6F6D2E7761746368646F672F30,1,262,4294967298,1,'{\"Checked\":\"2027-01-09T22:22:01.731790827+00:00\",\"Outages\":[{\"Start\":\"2027-01-09T22:20:36.458396784+00:00\",\"End\":\"2027-01-09T22:20:42.013852495+00:00\",\"Length\":5555455711},{\"Start\":\"2027-01-09T22:21:56.33843825+00:00\",\"End\":\"2027-01-09T22:21:57.728607578+00:00\",\"Length\":1390169328}]}');
/*!40000 ALTER TABLE `compat_troupe_room_outages` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_zone`
--

DROP TABLE IF EXISTS `compat_zone`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_zone` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_zone`
--

LOCK TABLES `compat_zone` WRITE;
/*!40000 ALTER TABLE `compat_zone` DISABLE KEYS */;
INSERT INTO `compat_zone` VALUES
(0x7A6F6E652F40636F617374,1,124,8589934592,1,'{\"Room\":{},\"Creatures\":[{\"Name\":\"hero\",\"Pos\":[150.5,120.25]},{\"Name\":\"灰狼\",\"Pos\":[230,40]},{\"Name\":\"dragon\",\"Pos\":[900,875.125]}]}');
/*!40000 ALTER TABLE `compat_zone` ENABLE KEYS */;
UNLOCK TABLES;
/*!40103 SET TIME_ZONE=@OLD_TIME_ZONE */;

/*!40101 SET SQL_MODE=@OLD_SQL_MODE */;
/*!40014 SET FOREIGN_KEY_CHECKS=@OLD_FOREIGN_KEY_CHECKS */;
/*!40014 SET UNIQUE_CHECKS=@OLD_UNIQUE_CHECKS */;
/*!40101 SET CHARACTER_SET_CLIENT=@OLD_CHARACTER_SET_CLIENT */;
/*!40101 SET CHARACTER_SET_RESULTS=@OLD_CHARACTER_SET_RESULTS */;
/*!40101 SET COLLATION_CONNECTION=@OLD_COLLATION_CONNECTION */;
/*!40111 SET SQL_NOTES=@OLD_SQL_NOTES */;

-- Dump completed

/*M!999999\- enable the sandbox mode */ 
-- MariaDB dump 10.19  Distrib 10.11.19-MariaDB, for debian-linux-gnu (x86_64)
--
-- Host: 127.0.0.1    Database: proctest_815975445278470815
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
(0x676174655F6B6579732F30,0,0,4341180225147980032,1,'{\"Secret\":\"9gEzebyx+d+J+S70wKrT/Y8kxLA0Bf8wEvAqXtAREHo=\"}');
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
(0x6D712F30,0,0,4599506754115142505,1,'{\"Era\":1799533197944693,\"Floor\":36,\"Read\":36,\"ReadAt\":1799533312846882338,\"Late\":[{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":1,\"Name\":\"\"},\"Next\":15},{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":2,\"Name\":\"\"},\"Next\":16},{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":5,\"Name\":\"\"},\"Next\":29}],\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"},\"Raises\":[{\"To\":2,\"Ends\":[{\"Era\":1799533197944693,\"Seq\":36}],\"At\":1799533312872341}]}'),
(0x6D712F302F706175736564,0,0,4570312701911888014,1,'{\"Era\":1799533197944693,\"Floor\":1,\"Read\":36,\"ReadAt\":1799533310348314000,\"Late\":null,\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D712F322F706175736564,0,0,3104456757309603843,1,'{\"Era\":1799533310489092,\"Floor\":1,\"Read\":5,\"ReadAt\":1799533313722278000,\"Late\":null,\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D712F332F706175736564,0,0,4598837168494870531,1,'{\"Era\":1799533310565617,\"Floor\":1,\"Read\":4,\"ReadAt\":1799533313679352000,\"Late\":null,\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D715F706172746974696F6E2F32,0,0,2979652399326560258,1,'{\"Era\":1799533310489092,\"Floor\":5,\"Read\":5,\"ReadAt\":1799533313855466430,\"Late\":[{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":2,\"Name\":\"\"},\"Next\":2}],\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D715F706172746974696F6E2F33,0,0,3031907075983671298,1,'{\"Era\":1799533310565617,\"Floor\":4,\"Read\":4,\"ReadAt\":1799533313886510779,\"Late\":[{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":1,\"Name\":\"\"},\"Next\":2}],\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}');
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
(0x706C617965722F31,0,0,3724039312441404244,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":1,\"Received\":[{\"Note\":\"processed, and purged to the history\",\"Gold\":1}],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1799533197944693,\"Seq\":3},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F32,0,0,4285304818899519763,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":1,\"Received\":[{\"Note\":\"processed, and purged to the history\",\"Gold\":1}],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1799533197944693,\"Seq\":6},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F33,0,0,3752364510384040400,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":-256318,\"Received\":null,\"Outbox\":{\"Due\":1799533316679352,\"Sent\":20,\"SentAt\":1799533313748465,\"Last\":{\"Era\":1799533197944693,\"Seq\":32},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":[{\"Number\":16,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":1,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CiQKIGluIGEgcGFydGl0aW9uIGFuZCBpbiB0aGUgb3V0Ym94EBA=\",\"At\":1799533313679352,\"Trace\":\"\"},{\"Number\":17,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":2,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CiQKIGluIGEgcGFydGl0aW9uIGFuZCBpbiB0aGUgb3V0Ym94EBA=\",\"At\":1799533313722278,\"Trace\":\"\"},{\"Number\":18,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":1,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"ChEKDWluIHRoZSBvdXRib3gQIA==\",\"At\":1799533313731555,\"Trace\":\"\"},{\"Number\":19,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":2,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"ChEKDWluIHRoZSBvdXRib3gQIA==\",\"At\":1799533313735035,\"Trace\":\"\"},{\"Number\":20,\"To\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Method\":\"spent\",\"Args\":\"eyJOb3RlIjoiZXZlbnQgaW4gdGhlIG91dGJveCIsIkdvbGQiOjEzMTA3Mn0=\",\"At\":1799533313748465,\"Trace\":\"\"}],\"Deleted\":false}}',1799533316679352),
(0x706C617965722F34,0,0,2746474042096615426,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":192,\"Received\":[{\"Note\":\"processed, in the main stream\",\"Gold\":64},{\"Note\":\"processed, in a partition\",\"Gold\":128}],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1799533197944693,\"Seq\":32},\"Partitions\":2,\"InPartition\":{\"Era\":1799533310489092,\"Seq\":3},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F36,0,0,3851935719995998211,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":-1792,\"Received\":null,\"Outbox\":{\"Due\":1799533343912887,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":[{\"Number\":0,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":7,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"ChkKFGR1ZSBpbiB0aGUgeWVhciAyMjAwEIAI\",\"At\":7258118400000000,\"Trace\":\"\"},{\"Number\":0,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":7,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"Cg4KCW92ZXJkdWUgMhCABA==\",\"At\":1799533343913887,\"Trace\":\"\"},{\"Number\":0,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":7,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"Cg4KCW92ZXJkdWUgMRCAAg==\",\"At\":1799533343912887,\"Trace\":\"\"}],\"Deleted\":false}}',1799533343912887),
(0x706C617965722F38,0,0,3768400409975062529,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":0,\"Received\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1799533197944693,\"Seq\":7},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F38353533313039323339323138383832,0,0,3848576750627848194,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"zone\",\"Room\":\"coast\",\"Seat\":0,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"zone\",\"Node\":\"\",\"ID\":0,\"Name\":\"coast\"},\"Pass\":5862221940380222690,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":0,\"Received\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x74726F7570653A436865636B53617665,0,0,85899345921,1,NULL,NULL);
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
(0x726F6C6C6F75742F407461626C6573,0,0,4281198434306263995,1,'{\"Set\":\"tables\",\"Seq\":1799533224652,\"Base\":{\"ID\":\"44672d2ccbb624ad\",\"Act\":1799533224652},\"Next\":{\"ID\":\"\",\"Act\":0},\"Reach\":{\"Nodes\":null,\"Since\":0,\"Share\":0,\"Only\":null},\"Before\":[{\"ID\":\"\",\"Act\":0},{\"ID\":\"062533ce62f6e074\",\"Act\":1799533223143}],\"Kept\":[{\"ID\":\"062533ce62f6e074\",\"Bytes\":41},{\"ID\":\"44672d2ccbb624ad\",\"Bytes\":36}],\"Acts\":[{\"At\":\"2027-01-09T22:20:23.143737971+00:00\",\"By\":\"\",\"Do\":\"apply\",\"Version\":\"062533ce62f6e074\",\"To\":\"\",\"Why\":\"new names\"},{\"At\":\"2027-01-09T22:20:23.755343031+00:00\",\"By\":\"rollout\",\"Do\":\"baseline\",\"Version\":\"da4ae07b03a76ef6\",\"To\":\"\",\"Why\":\"\"},{\"At\":\"2027-01-09T22:20:24.652487658+00:00\",\"By\":\"\",\"Do\":\"apply\",\"Version\":\"44672d2ccbb624ad\",\"To\":\"\",\"Why\":\"new names\"}],\"Taken\":null}',0x7461626C6573);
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
(0x7461626C65732F303632353333636536326636653037342F30303030,0,0,4290756535832805377,1,'{\"Of\":\"tables/062533ce62f6e074\",\"N\":0,\"Data\":\"CUl0ZW1zLmNzdh5JRCxOYW1lDQoxLMlw6WUNCjIsQ5x1ciBkkm9yDQo=\"}',0x7461626C65732F30363235333363653632663665303734),
(0x7461626C65732F343436373264326363626236323461642F30303030,0,0,4002033823284985857,1,'{\"Of\":\"tables/44672d2ccbb624ad\",\"N\":0,\"Data\":\"CUl0ZW1zLmNzdhlJRCxOYW1lDQoxLLOkvaMNCjIs0qnLrg0K\"}',0x7461626C65732F34343637326432636362623632346164);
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
(0x74726F7570655F6163636F756E742F36323935353333353838393739303734,0,0,3798851831182917633,1,'{\"Version\":1,\"ID\":6295533588979074,\"Name\":\"水手鲍勃\",\"Email\":\"\",\"Created\":\"2027-01-09T22:20:10.688260188Z\",\"Password\":\"$argon2id$v=19$m=19456,t=2,p=1$c/1KEWJ1xhBj2fXXTWcwuQ$3wZGubtuUkMk4ZDbFhqhURxTVkPDVt2y21qiB87vqac\",\"Links\":null,\"Characters\":[{\"Player\":6295533588979074,\"Realm\":\"\",\"Key\":\"\"}],\"Devices\":[{\"ID\":\"MUUCAIIYDYCK\",\"Hash\":\"69c95d265002071738a9c0b4f1f4e973a0d019f09dd9521dbeeca950d971906b\",\"Used\":\"2027-01-09T22:20:10.688261951Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0,\"Confirmed\":\"\",\"Unlinked\":null,\"Requested\":\"0001-01-01T00:00:00Z\"}',0,0,0),
(0x74726F7570655F6163636F756E742F36363932393135323531363635343032,0,0,3096674723245850625,1,'{\"Version\":1,\"ID\":6692915251665402,\"Name\":\"Cid\",\"Email\":\"\",\"Created\":\"2027-01-09T22:20:14.88973306Z\",\"Password\":\"$argon2id$v=19$m=19456,t=2,p=1$TgX6vF/O9wie2lJETNBoMA$z/Hg6CXgfK9L90Z6JYXY51iVLvld8suKylOLpCd4SLA\",\"Links\":null,\"Characters\":[{\"Player\":6692915251665402,\"Realm\":\"\",\"Key\":\"\"}],\"Devices\":[{\"ID\":\"36JY7NBGX55N\",\"Hash\":\"6ec04f6655ac093bb9d720c14b50f4d8af53c1259870a63f039130699a285043\",\"Used\":\"2027-01-09T22:20:14.889735594Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0,\"Confirmed\":\"\",\"Unlinked\":null,\"Requested\":\"0001-01-01T00:00:00Z\"}',0,0,0),
(0x74726F7570655F6163636F756E742F38353533313039323339323138383832,0,0,3300173125588615170,1,'{\"Version\":2,\"ID\":8553109239218882,\"Name\":\"Ann\",\"Email\":\"\",\"Created\":\"2027-01-09T22:20:04.606020968Z\",\"Password\":\"$argon2id$v=19$m=19456,t=2,p=1$hoC5tIAq5sWtuNuUIM4a7w$bQOzsbnnLu+WkiIrzwOVPUQlc5OfAB//AkpoapRACAA\",\"Links\":null,\"Characters\":[{\"Player\":8553109239218882,\"Realm\":\"\",\"Key\":\"\"}],\"Devices\":[{\"ID\":\"FFUNFV6XXW75\",\"Hash\":\"5fba58fc3e3e9db5a16ecfed203490f7e4b7acc7644e53c8b1bf18b2d6e9d0dc\",\"Used\":\"2027-01-09T22:20:04.606022801Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false},{\"ID\":\"PTIVYHBBRAHM\",\"Hash\":\"baeaf90e8e444cf8ae8ae364909c77ae2d1c0708427bbcda9c8508a1e857c044\",\"Used\":\"2027-01-09T22:20:21.938195735Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0,\"Confirmed\":\"\",\"Unlinked\":null,\"Requested\":\"0001-01-01T00:00:00Z\"}',0,0,0);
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
(0x74726F7570655F6163636F756E745F636C61696D2F4035316335626534363233616335373837393364363464633930643365623432346665616565306439623239306531663331363262623565656638313962613338,0,0,3276830102888906753,1,'{\"Account\":8553109239218882}'),
(0x74726F7570655F6163636F756E745F636C61696D2F4038623831643232656565326262343762323264393636326332363431333362636664613434393837333037313533376431343762646364613839303733336237,0,0,2809968493548535809,1,'{\"Account\":6692915251665402}'),
(0x74726F7570655F6163636F756E745F636C61696D2F4061366435376266333932326334663464633262336531313936306537613731386463386165363233383065316334333137336636633838366135373933393164,0,0,3070522671675473921,1,'{\"Account\":6295533588979074}');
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
(0x30616E6E2038353533313039323339323138383832,0,0,0,0,'{}',8553109239218882),
(0x306369642036363932393135323531363635343032,0,0,0,0,'{}',6692915251665402),
(0x30E6B0B4E6898BE9B28DE58B832036323935353333353838393739303734,0,0,0,0,'{}',6295533588979074),
(0x31E58B832036323935353333353838393739303734,0,0,0,0,'{}',6295533588979074),
(0x31E6898BE9B28DE58B832036323935353333353838393739303734,0,0,0,0,'{}',6295533588979074),
(0x31E9B28DE58B832036323935353333353838393739303734,0,0,0,0,'{}',6295533588979074),
(0x32636F6D706C657465,0,0,0,0,'{}',1),
(0x3272756E203020324C474156464946494B54344E4A594D41374A49563654525753,0,0,0,0,'{}',1),
(0x346E657720313739393533333230343630363032303936382038353533313039323339323138383832,0,0,0,0,'{}',-1),
(0x346E657720313739393533333231303638383236303138382036323935353333353838393739303734,0,0,0,0,'{}',-1),
(0x346E657720313739393533333231343838393733333036302036363932393135323531363635343032,0,0,0,0,'{}',-1);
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
(0x7265666572656E6365,0,0,8589934593,1,'{\"time\":\"2027-01-09T22:21:26.359862424Z\",\"revision\":0}');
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
(0x74726F7570653A636C7573746572,0,0,17179869191,1,'{\"generation\":0,\"standalone\":{\"version\":\"bcdc1030\",\"beat\":\"90177543\",\"holder\":\"97bfb69c82301e44\",\"term\":3,\"program\":{\"game\":\"harbor\",\"dev\":true,\"build\":\"6f4d164ac1cb55ca\"},\"until\":1799533315000,\"released\":true,\"indexes\":\"97c6200aae100bb8\",\"errors\":[{\"id\":\"36857c7b\",\"message\":\"mq: messages became dead letters\",\"remedy\":\"correct the causes that the queue page shows, and retry or discard the messages there\",\"count\":2,\"last\":\"2027-01-09T22:20:01.07623505Z\",\"loss\":true}]}}'),
(0x74726F7570653A696E6465786573,0,0,4294967297,1,'{\"indexes\":\"97c6200aae100bb8\",\"filled\":[\"player ix_outbox_due\",\"rollout ix_set\",\"rollout_part ix_of\",\"troupe_account ix_due\",\"troupe_account ix_failed\",\"troupe_account ix_erased\",\"troupe_room ix_due\"]}'),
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
(0x74726F7570655F726F6F6D2F,0,0,4294967299,1,'{\"Next\":\"2027-01-10T22:21:27.923631499Z\",\"Listing\":false,\"After\":\"\",\"Pages\":0}'),
(0x7A6F6E652F,0,0,4294967299,1,'{\"Next\":\"2027-01-10T22:21:27.660855635Z\",\"Listing\":false,\"After\":\"\",\"Pages\":0}');
/*!40000 ALTER TABLE `compat_troupe_purge` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_queue`
--

DROP TABLE IF EXISTS `compat_troupe_queue`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_queue` (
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
-- Dumping data for table `compat_troupe_queue`
--

LOCK TABLES `compat_troupe_queue` WRITE;
/*!40000 ALTER TABLE `compat_troupe_queue` DISABLE KEYS */;
INSERT INTO `compat_troupe_queue` VALUES
(0x30,0,0,12884901900,1,'{\"generation\":1799533198329154,\"game\":1799533197944693,\"opened\":1799533310084468,\"ends\":{\"-1\":{\"Era\":0,\"Seq\":2},\"0\":{\"Era\":1799533197944693,\"Seq\":36},\"2\":{\"Era\":1799533310489092,\"Seq\":5},\"3\":{\"Era\":1799533310565617,\"Seq\":4}},\"consumers\":[{\"name\":\"audit-spent\",\"filter\":\"game.*.*.event.spent\",\"next\":27},{\"name\":\"ledger-spent\",\"filter\":\"game.*.*.event.spent\",\"next\":14}]}'),
(0x303030363634616137393063343534322F30302F30303030303030303030303030303031,0,0,0,1,'{\"subject\":\"game_dead.player.8.Receive\",\"header\":{\"Nats-Msg-Id\":[\"1799533197944693-7\"],\"Troupe-From\":[\"player/3\"],\"Troupe-Reason\":[\"the gift is cursed\"],\"Troupe-Stored\":[\"1799533199806420898\"],\"Troupe-Tries\":[\"1\"]},\"data\":\"ChcKEmRlYWQgbGV0dGVyIOS4lueVjBCAEA==\"}'),
(0x303030363634616137393063343534322F30302F30303030303030303030303030303032,0,0,0,1,'{\"subject\":\"game_dead.=.0.spent\",\"header\":{\"Content-Type\":[\"application/json\"],\"Nats-Msg-Id\":[\"event=20ledger-spent=202=201799533200443129670\"],\"Troupe-Consumer\":[\"ledger-spent\"],\"Troupe-From\":[\"player/3\"],\"Troupe-Reason\":[\"the gift is cursed\"],\"Troupe-Stored\":[\"1799533200533004889\"],\"Troupe-Tries\":[\"1\"]},\"data\":\"eyJOb3RlIjoiZGVhZCBldmVudCIsIkdvbGQiOjE2Mzg0fQ==\"}'),
(0x303030363634616137393063343534322F30312F30303030303030303030303030303065,0,0,0,1,'{\"subject\":\"game.player.3.event.spent\",\"header\":{\"Content-Type\":[\"application/json\"],\"Troupe-At\":[\"1799533226634768\"],\"Troupe-Kept\":[\"1\"],\"Troupe-Number\":[\"6\"],\"Troupe-Stored\":[\"1799533230341726842\"]},\"data\":\"eyJOb3RlIjoicGVuZGluZywgYW5kIHB1cmdlZCBmcm9tIHRoZSBtYWluIHN0cmVhbSIsIkdvbGQiOjMyNzY4fQ==\"}'),
(0x303030363634616137393063343534322F30312F30303030303030303030303030303066,0,0,0,1,'{\"subject\":\"game.player.3.to.player.1.Receive\",\"header\":{\"Troupe-At\":[\"1799533230659413\"],\"Troupe-Kept\":[\"1\"],\"Troupe-Number\":[\"7\"],\"Troupe-Stored\":[\"1799533232584766637\"]},\"data\":\"CgoKBnBhcmtlZBAC\"}'),
(0x303030363634616137393063343534322F30312F30303030303030303030303030303130,0,0,0,1,'{\"subject\":\"game.player.3.to.player.2.Receive\",\"header\":{\"Troupe-At\":[\"1799533231318431\"],\"Troupe-Kept\":[\"1\"],\"Troupe-Number\":[\"8\"],\"Troupe-Stored\":[\"1799533232800800918\"]},\"data\":\"CgoKBnBhcmtlZBAC\"}'),
(0x303030363634616137393063343534322F30312F30303030303030303030303030303161,0,0,0,1,'{\"subject\":\"game.player.3.event.spent\",\"header\":{\"Content-Type\":[\"application/json\"],\"Troupe-At\":[\"1799533309865132\"],\"Troupe-Kept\":[\"1\"],\"Troupe-Number\":[\"9\"],\"Troupe-Stored\":[\"1799533310219843550\"]},\"data\":\"eyJOb3RlIjoicGVuZGluZyIsIkdvbGQiOjY1NTM2fQ==\"}'),
(0x303030363634616137393063343534322F30312F30303030303030303030303030303164,0,0,0,1,'{\"subject\":\"game.shop.@order=201.to.player.5.Receive\",\"header\":{\"Nats-Msg-Id\":[\"360c84be6a2fcf3a919ed438b3abf395\"],\"Troupe-Stored\":[\"1799533310276933204\"]},\"data\":\"ChIKDWZyb20gdGhlIHNob3AQgCA=\"}'),
(0x303030363634616137393063343534322F30312F30303030303030303030303030303165,0,0,0,1,'{\"subject\":\"game.player.3.to.player.1.Receive\",\"header\":{\"Troupe-At\":[\"1799533310339215\"],\"Troupe-Kept\":[\"1\"],\"Troupe-Number\":[\"10\"],\"Troupe-Stored\":[\"1799533310342178636\"]},\"data\":\"ChYKEmluIHRoZSBtYWluIHN0cmVhbRAE\"}'),
(0x303030363634616137393063343534322F30312F30303030303030303030303030303166,0,0,0,1,'{\"subject\":\"game.player.3.to.player.2.Receive\",\"header\":{\"Troupe-At\":[\"1799533310343549\"],\"Troupe-Kept\":[\"1\"],\"Troupe-Number\":[\"11\"],\"Troupe-Stored\":[\"1799533310361603293\"]},\"data\":\"ChYKEmluIHRoZSBtYWluIHN0cmVhbRAE\"}'),
(0x303030363634616137393063343534322F30312F30303030303030303030303030303230,0,0,0,1,'{\"subject\":\"game.player.3.to.player.4.Receive\",\"header\":{\"Troupe-At\":[\"1799533310348314\"],\"Troupe-Kept\":[\"1\"],\"Troupe-Number\":[\"12\"],\"Troupe-Stored\":[\"1799533310362362725\"]},\"data\":\"CiEKHXByb2Nlc3NlZCwgaW4gdGhlIG1haW4gc3RyZWFtEEA=\"}'),
(0x303030363634616137393063343534322F30332F30303030303030303030303030303032,0,0,0,1,'{\"subject\":\"game_1of2.player.3.to.player.2.Receive\",\"header\":{\"Troupe-At\":[\"1799533312920868\"],\"Troupe-Kept\":[\"1\"],\"Troupe-Number\":[\"14\"],\"Troupe-Stored\":[\"1799533312956944470\"]},\"data\":\"ChkKFWluIGEgcGFydGl0aW9uIOWIhuWMuhAI\"}'),
(0x303030363634616137393063343534322F30332F30303030303030303030303030303033,0,0,0,1,'{\"subject\":\"game_1of2.player.3.to.player.4.Receive\",\"header\":{\"Troupe-At\":[\"1799533312940945\"],\"Troupe-Kept\":[\"1\"],\"Troupe-Number\":[\"15\"],\"Troupe-Stored\":[\"1799533312961448334\"]},\"data\":\"Ch4KGXByb2Nlc3NlZCwgaW4gYSBwYXJ0aXRpb24QgAE=\"}'),
(0x303030363634616137393063343534322F30332F30303030303030303030303030303035,0,0,0,1,'{\"subject\":\"game_1of2.player.3.to.player.2.Receive\",\"header\":{\"Troupe-At\":[\"1799533313722278\"],\"Troupe-Kept\":[\"1\"],\"Troupe-Number\":[\"17\"],\"Troupe-Stored\":[\"1799533313855466430\"]},\"data\":\"CiQKIGluIGEgcGFydGl0aW9uIGFuZCBpbiB0aGUgb3V0Ym94EBA=\"}'),
(0x303030363634616137393063343534322F30342F30303030303030303030303030303032,0,0,0,1,'{\"subject\":\"game_2of2.player.3.to.player.1.Receive\",\"header\":{\"Troupe-At\":[\"1799533312916358\"],\"Troupe-Kept\":[\"1\"],\"Troupe-Number\":[\"13\"],\"Troupe-Stored\":[\"1799533312939322540\"]},\"data\":\"ChkKFWluIGEgcGFydGl0aW9uIOWIhuWMuhAI\"}'),
(0x303030363634616137393063343534322F30342F30303030303030303030303030303034,0,0,0,1,'{\"subject\":\"game_2of2.player.3.to.player.1.Receive\",\"header\":{\"Troupe-At\":[\"1799533313679352\"],\"Troupe-Kept\":[\"1\"],\"Troupe-Number\":[\"16\"],\"Troupe-Stored\":[\"1799533313886510779\"]},\"data\":\"CiQKIGluIGEgcGFydGl0aW9uIGFuZCBpbiB0aGUgb3V0Ym94EBA=\"}');
/*!40000 ALTER TABLE `compat_troupe_queue` ENABLE KEYS */;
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
(0x7A6F6E652F40636F617374,0,0,3116604360398195877,1,'{\"Due\":\"2027-01-09T22:21:59.242799625+00:00\",\"Members\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":8553109239218882,\"Name\":\"\"},\"Status\":0,\"Since\":\"2027-01-09T22:20:23.079528323+00:00\",\"Pass\":5862221940380222690}],\"Opened\":\"2027-01-09T22:20:16.876743879+00:00\",\"LastNumber\":0,\"Mode\":\"\",\"Remember\":true,\"Ended\":\"0001-01-01T00:00:00Z\",\"Deleted\":\"0001-01-01T00:00:00Z\",\"Aborted\":false,\"Finished\":false,\"TimeoutSet\":\"0001-01-01T00:00:00Z\",\"Timeout\":0,\"Node\":\"\",\"Pauses\":null,\"Sessions\":[[3055353827192971844]],\"MaxPlayers\":1,\"MaxPause\":86400000000000,\"Stopped\":\"2027-01-09T22:21:49.242799625+00:00\"}',1799533319242799);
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
(0x74726F7570652E726F6F6D2E7761746368646F672F30,0,0,3205743335433857963,1,'{\"Checked\":\"2027-01-09T22:21:54.456771655+00:00\",\"Outages\":[{\"Start\":\"2027-01-09T22:20:24.87552253+00:00\",\"End\":\"2027-01-09T22:20:27.100447301+00:00\",\"Length\":2224924771},{\"Start\":\"2027-01-09T22:21:49.24328615+00:00\",\"End\":\"2027-01-09T22:21:49.813061924+00:00\",\"Length\":569775774}]}');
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
(0x7A6F6E652F40636F617374,0,0,3964060213921219451,1,'{\"Room\":{},\"Creatures\":[{\"Name\":\"hero\",\"Pos\":[150.5,120.25]},{\"Name\":\"灰狼\",\"Pos\":[230,40]},{\"Name\":\"dragon\",\"Pos\":[900,875.125]}]}');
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

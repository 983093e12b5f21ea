/*M!999999\- enable the sandbox mode */ 
-- MariaDB dump 10.19  Distrib 10.11.19-MariaDB, for debian-linux-gnu (x86_64)
--
-- Host: 127.0.0.1    Database: compat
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
-- Table structure for table `compat_profile`
--

DROP TABLE IF EXISTS `compat_profile`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_profile` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_realm` bigint(20) NOT NULL DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_profile_ix_realm` (`ix_realm`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_profile`
--

LOCK TABLES `compat_profile` WRITE;
/*!40000 ALTER TABLE `compat_profile` DISABLE KEYS */;
INSERT INTO `compat_profile` VALUES
(0x706C617965722F31,1,34,4294967300,1,'{\"Realm\":1,\"Gold\":600,\"Cards\":[]}',1),
(0x706C617965722F3130,1,43,4294967298,1,'{\"Realm\":1,\"Gold\":600,\"Cards\":null}',1),
(0x706C617965722F313030,1,73,4294967296,0,NULL,0),
(0x706C617965722F3131,1,44,4294967298,1,'{\"Realm\":1,\"Gold\":600,\"Cards\":null}',1),
(0x706C617965722F3132,1,45,4294967298,1,'{\"Realm\":1,\"Gold\":600,\"Cards\":null}',1),
(0x706C617965722F32,1,35,4294967298,1,'{\"Realm\":1,\"Gold\":100,\"Cards\":[{\"UID\":7340032001,\"Name\":\"龙剑\"}]}',1),
(0x706C617965722F33,1,36,4294967297,1,'{\"Realm\":1,\"Gold\":100,\"Cards\":null}',1),
(0x706C617965722F34,1,37,4294967297,1,'{\"Realm\":1,\"Gold\":100,\"Cards\":null}',1),
(0x706C617965722F35,1,38,4294967297,1,'{\"Realm\":1,\"Gold\":100,\"Cards\":null}',1),
(0x706C617965722F35303832353136343632333438343432,1,27,4294967297,1,'{\"Realm\":2,\"Gold\":15,\"Cards\":null}',2),
(0x706C617965722F35353831323535313932343136303638,1,28,4294967297,1,'{\"Realm\":2,\"Gold\":11,\"Cards\":null}',2),
(0x706C617965722F35373937373237343036383132323830,1,29,4294967297,1,'{\"Realm\":2,\"Gold\":12,\"Cards\":null}',2),
(0x706C617965722F36,1,39,4294967297,1,'{\"Realm\":1,\"Gold\":100,\"Cards\":null}',1),
(0x706C617965722F36323339363035323131343033333234,1,33,4294967297,1,'{\"Realm\":2,\"Gold\":14,\"Cards\":null}',2),
(0x706C617965722F37,1,40,4294967297,1,'{\"Realm\":1,\"Gold\":100,\"Cards\":null}',1),
(0x706C617965722F38,1,41,8589934593,1,'{\"Realm\":1,\"Gold\":100,\"Cards\":null}',1),
(0x706C617965722F38323335323030383035363530323932,1,32,4294967297,1,'{\"Realm\":2,\"Gold\":13,\"Cards\":null}',2),
(0x706C617965722F39,1,42,4294967297,1,'{\"Realm\":1,\"Gold\":100,\"Cards\":null}',1);
/*!40000 ALTER TABLE `compat_profile` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_mailbox`
--

DROP TABLE IF EXISTS `compat_mailbox`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_mailbox` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_outbox_due` bigint(20) NOT NULL DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_mailbox_ix_outbox_due` (`ix_outbox_due`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_mailbox`
--

LOCK TABLES `compat_mailbox` WRITE;
/*!40000 ALTER TABLE `compat_mailbox` DISABLE KEYS */;
INSERT INTO `compat_mailbox` VALUES
(0x706C617965722F31,1,34,8589934595,1,'{\"Mail\":[\"before the raise\",\"after the raise\"],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798443535187476,\"Seq\":2},\"Partitions\":4,\"InPartition\":{\"Era\":1798443536146955,\"Seq\":2},\"Out\":null,\"Deleted\":false,\"Jobs\":{\"Floor\":1798443539480,\"Done\":[1798443539480]}}}',0),
(0x706C617965722F3130,1,43,8589934595,1,'{\"Mail\":[\"before the raise\",\"after the raise\"],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798443535187476,\"Seq\":11},\"Partitions\":4,\"InPartition\":{\"Era\":1798443536146955,\"Seq\":3},\"Out\":null,\"Deleted\":false,\"Jobs\":{\"Floor\":1798443539480,\"Done\":[1798443539480]}}}',0),
(0x706C617965722F313030,1,73,8589934593,1,'{\"Mail\":null,\"Outbox\":{\"Due\":1798443546590017,\"Sent\":48,\"SentAt\":1798443543590039,\"Last\":{\"Era\":1798443535187476,\"Seq\":13},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":[{\"Number\":37,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":1,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CglpbiBvdXRib3g=\",\"At\":1798443543590017,\"Trace\":\"\"},{\"Number\":38,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":2,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CglpbiBvdXRib3g=\",\"At\":1798443543590021,\"Trace\":\"\"},{\"Number\":39,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":3,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CglpbiBvdXRib3g=\",\"At\":1798443543590023,\"Trace\":\"\"},{\"Number\":40,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":4,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CglpbiBvdXRib3g=\",\"At\":1798443543590025,\"Trace\":\"\"},{\"Number\":41,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":5,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CglpbiBvdXRib3g=\",\"At\":1798443543590027,\"Trace\":\"\"},{\"Number\":42,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":6,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CglpbiBvdXRib3g=\",\"At\":1798443543590030,\"Trace\":\"\"},{\"Number\":43,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":7,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CglpbiBvdXRib3g=\",\"At\":1798443543590031,\"Trace\":\"\"},{\"Number\":44,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":8,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CglpbiBvdXRib3g=\",\"At\":1798443543590032,\"Trace\":\"\"},{\"Number\":45,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":9,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CglpbiBvdXRib3g=\",\"At\":1798443543590034,\"Trace\":\"\"},{\"Number\":46,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":10,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CglpbiBvdXRib3g=\",\"At\":1798443543590036,\"Trace\":\"\"},{\"Number\":47,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":11,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CglpbiBvdXRib3g=\",\"At\":1798443543590038,\"Trace\":\"\"},{\"Number\":48,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":12,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CglpbiBvdXRib3g=\",\"At\":1798443543590039,\"Trace\":\"\"}],\"Deleted\":false}}',1798443546590017),
(0x706C617965722F3131,1,44,8589934595,1,'{\"Mail\":[\"before the raise\",\"after the raise\"],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798443535187476,\"Seq\":12},\"Partitions\":4,\"InPartition\":{\"Era\":1798443536146955,\"Seq\":4},\"Out\":null,\"Deleted\":false,\"Jobs\":{\"Floor\":1798443539480,\"Done\":[1798443539480]}}}',0),
(0x706C617965722F3132,1,45,8589934595,1,'{\"Mail\":[\"before the raise\",\"after the raise\"],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798443535187476,\"Seq\":13},\"Partitions\":4,\"InPartition\":{\"Era\":1798443536146887,\"Seq\":8},\"Out\":null,\"Deleted\":false,\"Jobs\":{\"Floor\":1798443539480,\"Done\":[1798443539480]}}}',0),
(0x706C617965722F32,1,35,8589934594,1,'{\"Mail\":[\"before the raise\",\"after the raise\"],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798443535187476,\"Seq\":3},\"Partitions\":4,\"InPartition\":{\"Era\":1798443536147183,\"Seq\":2},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F33,1,36,8589934594,1,'{\"Mail\":[\"before the raise\",\"after the raise\"],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798443535187476,\"Seq\":4},\"Partitions\":4,\"InPartition\":{\"Era\":1798443536146887,\"Seq\":2},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F34,1,37,8589934594,1,'{\"Mail\":[\"before the raise\",\"after the raise\"],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798443535187476,\"Seq\":5},\"Partitions\":4,\"InPartition\":{\"Era\":1798443536146887,\"Seq\":3},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F35,1,38,8589934594,1,'{\"Mail\":[\"before the raise\",\"after the raise\"],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798443535187476,\"Seq\":6},\"Partitions\":4,\"InPartition\":{\"Era\":1798443536146887,\"Seq\":4},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F35303832353136343632333438343432,1,27,8589934592,0,NULL,0),
(0x706C617965722F35353831323535313932343136303638,1,28,8589934592,0,NULL,0),
(0x706C617965722F35373937373237343036383132323830,1,29,8589934592,0,NULL,0),
(0x706C617965722F36,1,39,8589934594,1,'{\"Mail\":[\"before the raise\",\"after the raise\"],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798443535187476,\"Seq\":7},\"Partitions\":4,\"InPartition\":{\"Era\":1798443536146887,\"Seq\":5},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F36323339363035323131343033333234,1,33,8589934592,0,NULL,0),
(0x706C617965722F37,1,40,8589934594,1,'{\"Mail\":[\"before the raise\",\"after the raise\"],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798443535187476,\"Seq\":8},\"Partitions\":4,\"InPartition\":{\"Era\":1798443536146887,\"Seq\":6},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F38,1,41,12884901890,1,'{\"Mail\":[\"before the raise\",\"after the raise\"],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798443535187476,\"Seq\":9},\"Partitions\":4,\"InPartition\":{\"Era\":1798443536146887,\"Seq\":7},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F38323335323030383035363530323932,1,32,8589934592,0,NULL,0),
(0x706C617965722F39,1,42,8589934594,1,'{\"Mail\":[\"before the raise\",\"after the raise\"],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798443535187476,\"Seq\":10},\"Partitions\":4,\"InPartition\":{\"Era\":1798443536146859,\"Seq\":2},\"Out\":null,\"Deleted\":false}}',0);
/*!40000 ALTER TABLE `compat_mailbox` ENABLE KEYS */;
UNLOCK TABLES;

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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_gate_keys`
--

LOCK TABLES `compat_gate_keys` WRITE;
/*!40000 ALTER TABLE `compat_gate_keys` DISABLE KEYS */;
INSERT INTO `compat_gate_keys` VALUES
(0x676174655F6B6579732F30,1,69,4294967296,1,'{\"Secret\":\"/5WSL5teoZ8rEnPIKvkaBcuYolJ8M5+bahspXhs0ruQ=\"}');
/*!40000 ALTER TABLE `compat_gate_keys` ENABLE KEYS */;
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
  `ix_due` bigint(20) NOT NULL DEFAULT 0,
  `ix_failed` bigint(20) NOT NULL DEFAULT 0,
  `ix_erased` bigint(20) NOT NULL DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_troupe_account_ix_due` (`ix_due`,`doc_key`),
  KEY `compat_troupe_account_ix_failed` (`ix_failed`,`doc_key`),
  KEY `compat_troupe_account_ix_erased` (`ix_erased`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_account`
--

LOCK TABLES `compat_troupe_account` WRITE;
/*!40000 ALTER TABLE `compat_troupe_account` DISABLE KEYS */;
INSERT INTO `compat_troupe_account` VALUES
(0x74726F7570655F6163636F756E742F35303832353136343632333438343432,1,23,4294967300,1,'{\"Version\":4,\"ID\":5082516462348442,\"Name\":\"leaving\",\"Email\":\"leaving@example.com\",\"Created\":\"2026-12-28T07:38:55.112285632Z\",\"Password\":\"$argon2id$v=19$m=19456,t=2,p=1$h67bQ89XiHCcnozvJpPKzA$5D8kLakzruAwwvLTr1hIcgWVNL+AzEH6g5BDmz3MxGk\",\"Links\":null,\"Characters\":[{\"Player\":5082516462348442,\"Realm\":\"\"}],\"Devices\":[{\"ID\":\"WLDWW3SHKVNP\",\"Hash\":\"a7fca03e254554a27e7755a4865f202be6a5a2cecc52f76a9a20e0dc6e9bcc98\",\"Used\":\"2026-12-28T07:38:55.112297774Z\"},{\"ID\":\"4A7O6OQOXZ2I\",\"Hash\":\"50ca1529a4fb38cc539cfe1711785a511928d293ab6c5706b2bb2b00c33f67a4\",\"Used\":\"2026-12-28T07:38:55.167385746Z\"},{\"ID\":\"W6M5MLGA4TRV\",\"Hash\":\"b5b510cb16762626bfbafffd3b4299fa6f3c9a118bca2212599b5570a78af45c\",\"Used\":\"2026-12-28T07:38:55.363319022Z\"}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"2026-12-28T07:39:05.405016597Z\",\"EraseAt\":\"2126-12-04T07:38:55.405016467Z\",\"Erasing\":false,\"Due\":1798443546,\"Failed\":false,\"Erased\":0}',1798443546,0,0),
(0x74726F7570655F6163636F756E742F35353831323535313932343136303638,1,16,4294967297,1,'{\"Version\":1,\"ID\":5581255192416068,\"Name\":\"\",\"Email\":\"\",\"Created\":\"2026-12-28T07:38:54.862866785Z\",\"Password\":\"\",\"Links\":null,\"Characters\":[{\"Player\":5581255192416068,\"Realm\":\"\"}],\"Devices\":[{\"ID\":\"T5QJRLZNDZS7\",\"Hash\":\"e38af9cf64ca6def30e7cf1348cd215371408291687c732990e1e02c97ec2e9b\",\"Used\":\"2026-12-28T07:38:54.862875892Z\"}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0}',0,0,0),
(0x74726F7570655F6163636F756E742F35373937373237343036383132323830,1,17,4294967298,1,'{\"Version\":2,\"ID\":5797727406812280,\"Name\":\"password\",\"Email\":\"password@example.com\",\"Created\":\"2026-12-28T07:38:54.953891814Z\",\"Password\":\"$argon2id$v=19$m=19456,t=2,p=1$XN0jLdCqSSQSbrXHLffoaw$e/8Nxi9kvcUln90GNcn8sQtcd/XY5lp+RDTNnDAt1uU\",\"Links\":null,\"Characters\":[{\"Player\":5797727406812280,\"Realm\":\"\"}],\"Devices\":[{\"ID\":\"7ATPDLEVOX3D\",\"Hash\":\"21606842a9e0d846ba983eb685657c7badefaa412588fee7c260ac0050a6a964\",\"Used\":\"2026-12-28T07:38:54.953903406Z\"},{\"ID\":\"ZREKOP6T4WM7\",\"Hash\":\"597d5ea2fd7d5cb8884488d9be7e231ccc6bf2d615c6419b00cc8c915b1254ab\",\"Used\":\"2026-12-28T07:38:55.243066249Z\"}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0}',0,0,0),
(0x74726F7570655F6163636F756E742F36323339363035323131343033333234,1,20,4294967299,1,'{\"Version\":3,\"ID\":6239605211403324,\"Name\":\"banned\",\"Email\":\"banned@example.com\",\"Created\":\"2026-12-28T07:38:55.035851537Z\",\"Password\":\"$argon2id$v=19$m=19456,t=2,p=1$c6XjPyjf9yYdobCFhPfXSg$3PIEEyAf/rTSBzDHacqO78Uj+42csiYWHfmkxdT34+k\",\"Links\":null,\"Characters\":[{\"Player\":6239605211403324,\"Realm\":\"\"}],\"Devices\":[{\"ID\":\"B4TJXWOSHDTO\",\"Hash\":\"1f1c47269fee71a38b27694a7729515f92f1bb63d6282b0afad707ae34d2c101\",\"Used\":\"2026-12-28T07:38:55.035857829Z\"},{\"ID\":\"J7PIH5YOTRDI\",\"Hash\":\"5667779b285fe2bffba3254e4fbfce0105e1ddd18d3285474734dacd6413e8e3\",\"Used\":\"2026-12-28T07:38:55.309729817Z\"}],\"Resets\":null,\"Ban\":{\"Reason\":\"spam\",\"Until\":\"0001-01-01T00:00:00Z\"},\"Recheck\":\"2026-12-28T07:39:05.320797764Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":1798443546,\"Failed\":false,\"Erased\":0}',1798443546,0,0),
(0x74726F7570655F6163636F756E742F38323335323030383035363530323932,1,30,12884901889,1,'{\"Version\":1,\"ID\":8235200805650292,\"Name\":\"\",\"Email\":\"\",\"Created\":\"2026-12-28T07:38:55.257201951Z\",\"Password\":\"\",\"Links\":[{\"Provider\":\"platform\",\"Key\":\"9bfcf7791ca916e457a3d74175936b6e4178be900c4df94a8c0167f2d9cb5bf3\"}],\"Characters\":[{\"Player\":8235200805650292,\"Realm\":\"\"}],\"Devices\":[{\"ID\":\"A737TL5LVVGL\",\"Hash\":\"2966b4c96bac8e6a6d5b301eb77d770734b6b55ef270a60f1be3159ae9379f4f\",\"Used\":\"2026-12-28T07:38:55.257206699Z\"}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0}',0,0,0);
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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_account_claim`
--

LOCK TABLES `compat_troupe_account_claim` WRITE;
/*!40000 ALTER TABLE `compat_troupe_account_claim` DISABLE KEYS */;
INSERT INTO `compat_troupe_account_claim` VALUES
(0x74726F7570655F6163636F756E745F636C61696D2F4031326439386261373636366266363263373337316636313664393034383966623137373565393038303034343935366437326461663439646361313234313439,1,18,4294967297,1,'{\"Account\":5797727406812280}'),
(0x74726F7570655F6163636F756E745F636C61696D2F4032613932323531303963303434373336636164656633316136616439326539343136346130646330326465323162383530313039393964613461656665313335,1,24,4294967297,1,'{\"Account\":5082516462348442}'),
(0x74726F7570655F6163636F756E745F636C61696D2F4035313434356262303133653738323961643931646339303763623663316235653034613832626334316631663834303039613934646138333032333338303239,1,19,4294967297,1,'{\"Account\":5797727406812280}'),
(0x74726F7570655F6163636F756E745F636C61696D2F4036326561316166653535363133343764336233396237613532316135346466346539626238303032623738363039633265643735333864316264396665643661,1,21,4294967297,1,'{\"Account\":6239605211403324}'),
(0x74726F7570655F6163636F756E745F636C61696D2F4039626663663737393163613931366534353761336437343137353933366236653431373862653930306334646639346138633031363766326439636235626633,1,31,4294967297,1,'{\"Account\":8235200805650292}'),
(0x74726F7570655F6163636F756E745F636C61696D2F4064363134623438343163363764303032636631643439626661363833353035633564393737336535366538316337643865666231303937373734383937346363,1,25,4294967297,1,'{\"Account\":5082516462348442}'),
(0x74726F7570655F6163636F756E745F636C61696D2F4064643637313865313031356663333834653562383736666439643534613962343161376232616535653737353835396335363731363630373835343662643361,1,22,4294967297,1,'{\"Account\":6239605211403324}');
/*!40000 ALTER TABLE `compat_troupe_account_claim` ENABLE KEYS */;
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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_mq`
--

LOCK TABLES `compat_mq` WRITE;
/*!40000 ALTER TABLE `compat_mq` DISABLE KEYS */;
INSERT INTO `compat_mq` VALUES
(0x6D712F30,1,26,4294967302,1,'{\"Era\":1798443535187476,\"Floor\":18,\"Read\":18,\"ReadAt\":1798443539182768769,\"Late\":null,\"Layout\":{\"Cluster\":1,\"Servers\":[\"n1\"],\"From\":\"\"},\"Raises\":[{\"To\":4,\"Ends\":[{\"Era\":1798443535187476,\"Seq\":18}],\"At\":1798443539184197}]}'),
(0x6D712F302F706175736564,1,26,4294967297,1,'{\"Era\":1798443535187476,\"Floor\":0,\"Read\":18,\"ReadAt\":1798443535520522000,\"Late\":null,\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D712F342F706175736564,1,55,4294967297,1,'{\"Era\":1798443536146887,\"Floor\":0,\"Read\":18,\"ReadAt\":1798443542484898000,\"Late\":null,\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D712F352F706175736564,1,53,4294967297,1,'{\"Era\":1798443536146955,\"Floor\":0,\"Read\":10,\"ReadAt\":1798443542484897000,\"Late\":null,\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D712F362F706175736564,1,55,4294967297,1,'{\"Era\":1798443536147183,\"Floor\":0,\"Read\":6,\"ReadAt\":1798443542484848000,\"Late\":null,\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D712F372F706175736564,1,54,4294967297,1,'{\"Era\":1798443536146859,\"Floor\":0,\"Read\":6,\"ReadAt\":1798443542484892000,\"Late\":null,\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D715F706172746974696F6E2F34,1,55,4294967299,1,'{\"Era\":1798443536146887,\"Floor\":18,\"Read\":18,\"ReadAt\":1798443542490154034,\"Late\":[{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":3,\"Name\":\"\"},\"Next\":12},{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":4,\"Name\":\"\"},\"Next\":13},{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":5,\"Name\":\"\"},\"Next\":14},{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":6,\"Name\":\"\"},\"Next\":15},{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":7,\"Name\":\"\"},\"Next\":16},{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":8,\"Name\":\"\"},\"Next\":17},{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":12,\"Name\":\"\"},\"Next\":18}],\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D715F706172746974696F6E2F35,1,53,4294967299,1,'{\"Era\":1798443536146955,\"Floor\":10,\"Read\":10,\"ReadAt\":1798443542487708243,\"Late\":[{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":1,\"Name\":\"\"},\"Next\":8},{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":10,\"Name\":\"\"},\"Next\":9},{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":11,\"Name\":\"\"},\"Next\":10}],\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D715F706172746974696F6E2F36,1,55,4294967299,1,'{\"Era\":1798443536147183,\"Floor\":6,\"Read\":6,\"ReadAt\":1798443542486492126,\"Late\":[{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":2,\"Name\":\"\"},\"Next\":6}],\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D715F706172746974696F6E2F37,1,54,4294967299,1,'{\"Era\":1798443536146859,\"Floor\":6,\"Read\":6,\"ReadAt\":1798443542486772922,\"Late\":[{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":9,\"Name\":\"\"},\"Next\":6}],\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}');
/*!40000 ALTER TABLE `compat_mq` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_history_status`
--

DROP TABLE IF EXISTS `compat_history_status`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_history_status` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_history_status`
--

LOCK TABLES `compat_history_status` WRITE;
/*!40000 ALTER TABLE `compat_history_status` DISABLE KEYS */;
INSERT INTO `compat_history_status` VALUES
(0x686973746F72792F30,1,70,4294967298,1,'{\"Seen\":\"2026-12-28T07:39:03.592511723Z\",\"Paused\":false,\"Horizon\":\"0001-01-01T00:00:00Z\",\"Began\":{\"profile\":\"2026-12-28T07:38:54.863405995Z\"},\"Days\":[{\"Date\":\"2026-12-28\",\"Entries\":0,\"Bytes\":0}],\"Counted\":\"2026-12-28T07:38:03.592511723Z\"}');
/*!40000 ALTER TABLE `compat_history_status` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_jobs`
--

DROP TABLE IF EXISTS `compat_troupe_jobs`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_jobs` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_jobs`
--

LOCK TABLES `compat_troupe_jobs` WRITE;
/*!40000 ALTER TABLE `compat_troupe_jobs` DISABLE KEYS */;
INSERT INTO `compat_troupe_jobs` VALUES
(0x74726F7570652E6A6F62732F30,1,70,4294967296,1,'{\"Last\":1798443539480,\"Open\":[\"outage\"],\"Recent\":null,\"Generation\":1}');
/*!40000 ALTER TABLE `compat_troupe_jobs` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_job`
--

DROP TABLE IF EXISTS `compat_troupe_job`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_job` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_name` varbinary(255) NOT NULL DEFAULT '',
  PRIMARY KEY (`doc_key`),
  KEY `compat_troupe_job_ix_name` (`ix_name`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_job`
--

LOCK TABLES `compat_troupe_job` WRITE;
/*!40000 ALTER TABLE `compat_troupe_job` DISABLE KEYS */;
INSERT INTO `compat_troupe_job` VALUES
(0x6A6F623A6F7574616765,1,70,4294967296,1,'{\"Name\":\"outage\",\"Number\":1798443539480,\"Spec\":{\"Selection\":{\"Kind\":\"player\",\"Document\":\"profile\",\"Filters\":[{\"Path\":\"Realm\",\"Op\":1,\"Value\":\"1\",\"Shown\":\"Realm=1\"}]},\"Step\":\"Compensate\",\"Args\":\"CPQD\",\"Shown\":\"gold=500\",\"Keys\":null},\"Digest\":\"8f5e0d9fe226b57dddd0b22e496b3a08ce2854db748f959fcd917e76603a7038\",\"Listed\":0,\"By\":\"\",\"Why\":\"\",\"Started\":\"2026-12-28T07:38:59.48077858+00:00\",\"Ended\":\"0001-01-01T00:00:00Z\",\"Canceled\":false,\"Paused\":\"operator\",\"Cursor\":\"2\",\"Counted\":true,\"Scanned\":false,\"Pending\":[{\"Key\":\"2\",\"Tries\":0,\"Due\":0,\"Retried\":false}],\"Failures\":null,\"Total\":12,\"Done\":4,\"Skipped\":0,\"InRow\":0}',0x6F7574616765);
/*!40000 ALTER TABLE `compat_troupe_job` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_job_list`
--

DROP TABLE IF EXISTS `compat_troupe_job_list`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_job_list` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_job_list`
--

LOCK TABLES `compat_troupe_job_list` WRITE;
/*!40000 ALTER TABLE `compat_troupe_job_list` DISABLE KEYS */;
/*!40000 ALTER TABLE `compat_troupe_job_list` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_profile_history`
--

DROP TABLE IF EXISTS `compat_profile_history`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_profile_history` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_time` bigint(20) NOT NULL DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_profile_history_ix_time` (`ix_time`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_profile_history`
--

LOCK TABLES `compat_profile_history` WRITE;
/*!40000 ALTER TABLE `compat_profile_history` DISABLE KEYS */;
INSERT INTO `compat_profile_history` VALUES
(0x32333A706C617965722F353038323531363436323334383434322031312E3231622E31312E3131,1,27,4294967297,1,'{\"time\":\"2026-12-28T07:38:55.178506Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":15}],\"was\":\"0\",\"is\":\"2opce13bnq872\"}',1798443535178506),
(0x32333A706C617965722F353538313235353139323431363036382031312E3231632E31312E3131,1,28,4294967297,1,'{\"time\":\"2026-12-28T07:38:55.194522Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":11}],\"was\":\"0\",\"is\":\"2nomkajy93rls\"}',1798443535194522),
(0x32333A706C617965722F353739373732373430363831323238302031312E3231642E31312E3131,1,29,4294967297,1,'{\"time\":\"2026-12-28T07:38:55.25485Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":12}],\"was\":\"0\",\"is\":\"2cqmx59olbs7j\"}',1798443535254850),
(0x32333A706C617965722F363233393630353231313430333332342031312E3232312E31312E3131,1,33,4294967297,1,'{\"time\":\"2026-12-28T07:38:55.318479Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":14}],\"was\":\"0\",\"is\":\"1nk5mu9h6ekyf\"}',1798443535318479),
(0x32333A706C617965722F383233353230303830353635303239322031312E3232302E31312E3131,1,32,4294967297,1,'{\"time\":\"2026-12-28T07:38:55.272556Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":13}],\"was\":\"0\",\"is\":\"2ds9rtkggayd9\"}',1798443535272556),
(0x383A706C617965722F312031312E3232322E31312E3131,1,34,4294967297,1,'{\"time\":\"2026-12-28T07:38:55.415317Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":100}],\"was\":\"0\",\"is\":\"17ap0cvzsoedn\"}',1798443535415317),
(0x383A706C617965722F312031312E3232322E31312E3132,1,34,4294967298,1,'{\"time\":\"2026-12-28T07:38:55.505264Z\",\"cause\":\"step\",\"handler\":\"Take\",\"changes\":[{\"path\":\"Cards[#7340032001]\",\"after\":{\"UID\":7340032001,\"Name\":\"龙剑\"}}],\"items\":[{\"item\":\"7340032001\",\"move\":\"in\",\"path\":\"Cards[#7340032001]\"}],\"was\":\"17ap0cvzsoedn\",\"is\":\"3tenwcsbanmyx\"}',1798443535505264),
(0x383A706C617965722F312031312E3232322E31312E3133,1,34,4294967299,1,'{\"time\":\"2026-12-28T07:38:55.509921Z\",\"cause\":\"step\",\"handler\":\"Give\",\"with\":[\"player/2\"],\"changes\":[{\"path\":\"Cards[#7340032001]\",\"before\":{\"UID\":7340032001,\"Name\":\"龙剑\"}}],\"items\":[{\"item\":\"7340032001\",\"move\":\"out\",\"path\":\"Cards[#7340032001]\"}],\"was\":\"3tenwcsbanmyx\",\"is\":\"17ap0cvzsoedn\"}',1798443535509921),
(0x383A706C617965722F312031312E3232322E31312E3134,1,34,4294967300,1,'{\"time\":\"2026-12-28T07:38:59.486473Z\",\"cause\":\"job\",\"handler\":\"Compensate\",\"changes\":[{\"path\":\"Gold\",\"before\":100,\"after\":600}],\"was\":\"17ap0cvzsoedn\",\"is\":\"d1f83iu9xv2v\"}',1798443539486473),
(0x383A706C617965722F322031312E3232332E31312E3131,1,35,4294967297,1,'{\"time\":\"2026-12-28T07:38:55.422909Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":100}],\"was\":\"0\",\"is\":\"17ap0cvzsoedn\"}',1798443535422909),
(0x383A706C617965722F322031312E3232332E31312E3132,1,35,4294967298,1,'{\"time\":\"2026-12-28T07:38:55.510047Z\",\"cause\":\"step\",\"handler\":\"Take\",\"with\":[\"player/1\"],\"changes\":[{\"path\":\"Cards[#7340032001]\",\"after\":{\"UID\":7340032001,\"Name\":\"龙剑\"}}],\"items\":[{\"item\":\"7340032001\",\"move\":\"in\",\"path\":\"Cards[#7340032001]\"}],\"was\":\"17ap0cvzsoedn\",\"is\":\"3tenwcsbanmyx\"}',1798443535510047),
(0x383A706C617965722F332031312E3232342E31312E3131,1,36,4294967297,1,'{\"time\":\"2026-12-28T07:38:55.432302Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":100}],\"was\":\"0\",\"is\":\"17ap0cvzsoedn\"}',1798443535432302),
(0x383A706C617965722F342031312E3232352E31312E3131,1,37,4294967297,1,'{\"time\":\"2026-12-28T07:38:55.440014Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":100}],\"was\":\"0\",\"is\":\"17ap0cvzsoedn\"}',1798443535440014),
(0x383A706C617965722F352031312E3232362E31312E3131,1,38,4294967297,1,'{\"time\":\"2026-12-28T07:38:55.447387Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":100}],\"was\":\"0\",\"is\":\"17ap0cvzsoedn\"}',1798443535447387),
(0x383A706C617965722F362031312E3232372E31312E3131,1,39,4294967297,1,'{\"time\":\"2026-12-28T07:38:55.456349Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":100}],\"was\":\"0\",\"is\":\"17ap0cvzsoedn\"}',1798443535456349),
(0x383A706C617965722F372031312E3232382E31312E3131,1,40,4294967297,1,'{\"time\":\"2026-12-28T07:38:55.464123Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":100}],\"was\":\"0\",\"is\":\"17ap0cvzsoedn\"}',1798443535464123),
(0x383A706C617965722F382031312E3232392E31322E3131,1,41,8589934593,1,'{\"time\":\"2026-12-28T07:38:55.470878Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":100}],\"was\":\"0\",\"is\":\"17ap0cvzsoedn\"}',1798443535470878),
(0x383A706C617965722F392031312E3232612E31312E3131,1,42,4294967297,1,'{\"time\":\"2026-12-28T07:38:55.477992Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":100}],\"was\":\"0\",\"is\":\"17ap0cvzsoedn\"}',1798443535477992),
(0x393A706C617965722F31302031312E3232622E31312E3131,1,43,4294967297,1,'{\"time\":\"2026-12-28T07:38:55.486031Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":100}],\"was\":\"0\",\"is\":\"17ap0cvzsoedn\"}',1798443535486031),
(0x393A706C617965722F31302031312E3232622E31312E3132,1,43,4294967298,1,'{\"time\":\"2026-12-28T07:39:00.467332Z\",\"cause\":\"job\",\"handler\":\"Compensate\",\"changes\":[{\"path\":\"Gold\",\"before\":100,\"after\":600}],\"was\":\"17ap0cvzsoedn\",\"is\":\"d1f83iu9xv2v\"}',1798443540467332),
(0x393A706C617965722F31312031312E3232632E31312E3131,1,44,4294967297,1,'{\"time\":\"2026-12-28T07:38:55.494451Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":100}],\"was\":\"0\",\"is\":\"17ap0cvzsoedn\"}',1798443535494451),
(0x393A706C617965722F31312031312E3232632E31312E3132,1,44,4294967298,1,'{\"time\":\"2026-12-28T07:39:01.466671Z\",\"cause\":\"job\",\"handler\":\"Compensate\",\"changes\":[{\"path\":\"Gold\",\"before\":100,\"after\":600}],\"was\":\"17ap0cvzsoedn\",\"is\":\"d1f83iu9xv2v\"}',1798443541466671),
(0x393A706C617965722F31322031312E3232642E31312E3131,1,45,4294967297,1,'{\"time\":\"2026-12-28T07:38:55.503308Z\",\"cause\":\"handler\",\"handler\":\"Enter\",\"reason\":\"start\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":100}],\"was\":\"0\",\"is\":\"17ap0cvzsoedn\"}',1798443535503308),
(0x393A706C617965722F31322031312E3232642E31312E3132,1,45,4294967298,1,'{\"time\":\"2026-12-28T07:39:02.466937Z\",\"cause\":\"job\",\"handler\":\"Compensate\",\"changes\":[{\"path\":\"Gold\",\"before\":100,\"after\":600}],\"was\":\"17ap0cvzsoedn\",\"is\":\"d1f83iu9xv2v\"}',1798443542466937);
/*!40000 ALTER TABLE `compat_profile_history` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_history_links`
--

DROP TABLE IF EXISTS `compat_history_links`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_history_links` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_time` bigint(20) NOT NULL DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_history_links_ix_time` (`ix_time`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_history_links`
--

LOCK TABLES `compat_history_links` WRITE;
/*!40000 ALTER TABLE `compat_history_links` DISABLE KEYS */;
INSERT INTO `compat_history_links` VALUES
(0x6931303A37333430303332303031206436363361636334313531373730613831343637636236303336643962383733386237363966,1,34,4294967298,1,'{\"type\":\"profile\",\"key\":\"player/1\",\"id\":\"11.222.11.12\"}',1798443535505264),
(0x6931303A37333430303332303031206436363361636334313532396131366134633835356432306138326532346135396538383364,1,34,4294967299,1,'{\"type\":\"profile\",\"key\":\"player/1\",\"id\":\"11.222.11.13\"}',1798443535509921),
(0x6931303A37333430303332303031206436363361636334313532613166623862393762363933363465663232633936623431376166,1,35,4294967298,1,'{\"type\":\"profile\",\"key\":\"player/2\",\"id\":\"11.223.11.12\"}',1798443535510047);
/*!40000 ALTER TABLE `compat_history_links` ENABLE KEYS */;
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

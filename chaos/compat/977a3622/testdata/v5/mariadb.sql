/*M!999999\- enable the sandbox mode */ 
-- MariaDB dump 10.19  Distrib 10.11.19-MariaDB, for debian-linux-gnu (x86_64)
--
-- Host: 127.0.0.1    Database: test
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
  `ix_copper` bigint(20) NOT NULL DEFAULT 0,
  `ix_outbox_due` bigint(20) NOT NULL DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_profile_ix_copper` (`ix_copper`,`doc_key`),
  KEY `compat_profile_ix_outbox_due` (`ix_outbox_due`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_profile`
--

LOCK TABLES `compat_profile` WRITE;
/*!40000 ALTER TABLE `compat_profile` DISABLE KEYS */;
INSERT INTO `compat_profile` VALUES
(0x706C617965722F31,1,52,4294967300,1,'{\"Copper\":500,\"Mail\":null,\"Outbox\":{\"Due\":1798543752175033,\"Sent\":5,\"SentAt\":1798543749180317,\"Last\":{\"Era\":1798543745325395,\"Seq\":6},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":[{\"Number\":4,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":2,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"ChRpbiBzdHJlYW0gYW5kIG91dGJveA==\",\"At\":1798543749175033,\"Trace\":\"\"},{\"Number\":5,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":2,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CglpbiBvdXRib3g=\",\"At\":1798543749180317,\"Trace\":\"\"}],\"Deleted\":false}}',500,1798543752175033),
(0x706C617965722F32,1,56,4294967296,1,'{\"Copper\":0,\"Mail\":[\"processed\"],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798543745325395,\"Seq\":2},\"Out\":null,\"Deleted\":false}}',0,0),
(0x706C617965722F33,1,57,4294967299,1,'{\"Copper\":0,\"Mail\":null,\"Outbox\":{\"Due\":1798543759266294,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":[{\"Number\":0,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":4,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"ChRkdWUgaW4gdGhlIHllYXIgMjIwMA==\",\"At\":7258118400000000,\"Trace\":\"\"},{\"Number\":0,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":4,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CglvdmVyZHVlIDI=\",\"At\":1798543759267294,\"Trace\":\"\"},{\"Number\":0,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":4,\"Name\":\"\"},\"Method\":\"Receive\",\"Args\":\"CglvdmVyZHVlIDE=\",\"At\":1798543759266294,\"Trace\":\"\"}],\"Deleted\":false}}',0,1798543759266294),
(0x706C617965722F35,1,27,4294967297,1,'{\"Copper\":0,\"Mail\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798543745325395,\"Seq\":3},\"Out\":null,\"Deleted\":false}}',0,0),
(0x706C617965722F35303231383833323431393030343434,1,35,4294967297,1,'{\"Copper\":12,\"Mail\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',12,0),
(0x706C617965722F38303937313336393236323037323834,1,34,4294967297,1,'{\"Copper\":11,\"Mail\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',11,0);
/*!40000 ALTER TABLE `compat_profile` ENABLE KEYS */;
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
(0x676174655F6B6579732F30,1,49,4294967296,1,'{\"Secret\":\"dL+ngWUur+vvBdYH2b9YTXE5iaJ47j0cxvV/mItjnYo=\"}');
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
(0x74726F7570655F6163636F756E742F35303231383833323431393030343434,1,29,4294967298,1,'{\"Version\":2,\"ID\":5021883241900444,\"Name\":\"DarkKnight\",\"Email\":\"bruce@example.com\",\"Created\":\"2026-12-29T11:29:06.442533873Z\",\"Password\":\"$argon2id$v=19$m=19456,t=2,p=1$KHlDyIA1cISkuHrD2O32+A$ezU2HxzhW4eTuCGRh40z7GRMQAtKwlt+nvPQOJA8emc\",\"Links\":null,\"Characters\":[{\"Player\":5021883241900444,\"Realm\":\"\",\"Key\":\"\"}],\"Devices\":[{\"ID\":\"N5HKWE2KC7X3\",\"Hash\":\"7e2ee8351f889f3e25fb6a9e2e7ab5e4bf8c669bb0373a819afbf59004939ce8\",\"Used\":\"2026-12-29T11:29:06.442559617Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0,\"Confirmed\":\"77406fe77e8dc75460e61ffb2128b373e652faca3f08bc32fd1d357d844970a8\",\"Unlinked\":null,\"Requested\":\"0001-01-01T00:00:00Z\"}',0,0,0),
(0x74726F7570655F6163636F756E742F37313533313132303031383039383438,1,31,4294967297,1,'{\"Version\":1,\"ID\":7153112001809848,\"Name\":\"月光骑士\",\"Email\":\"\",\"Created\":\"2026-12-29T11:29:06.561992741Z\",\"Password\":\"$argon2id$v=19$m=19456,t=2,p=1$Oxws1DvmliB5U6houQVhGw$UgDjzzNHEg9J7kJa/WecDs9T4YbFt1k4eVzTRywdxf4\",\"Links\":null,\"Characters\":[{\"Player\":7153112001809848,\"Realm\":\"\",\"Key\":\"\"}],\"Devices\":[{\"ID\":\"A4PR74SM2QEK\",\"Hash\":\"dffcc5550d53331491a66479fc255fa4d42403408234673fa2410c477b132a28\",\"Used\":\"2026-12-29T11:29:06.562004537Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false}],\"Resets\":[{\"ID\":\"POKDJ2VQAPAR\",\"Hash\":\"05a156966fc77f22f84af3314efc6ca2397acec68c814cca7a39f52b0682ab5c\",\"Used\":\"2026-12-29T11:29:06.561994784Z\",\"Provider\":\"\",\"Email\":\"luna@example.com\",\"ByOperator\":false}],\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0,\"Confirmed\":\"\",\"Unlinked\":null,\"Requested\":\"0001-01-01T00:00:00Z\"}',0,0,0),
(0x74726F7570655F6163636F756E742F38303937313336393236323037323834,1,28,4294967297,1,'{\"Version\":1,\"ID\":8097136926207284,\"Name\":\"\",\"Email\":\"\",\"Created\":\"2026-12-29T11:29:06.313205321Z\",\"Password\":\"\",\"Links\":null,\"Characters\":[{\"Player\":8097136926207284,\"Realm\":\"\",\"Key\":\"\"}],\"Devices\":[{\"ID\":\"SCYJQ5HFAHLW\",\"Hash\":\"c2262cf9d9871c80b8fc64e4567196e20335a2c249a3d47924a80507b412b396\",\"Used\":\"2026-12-29T11:29:06.313207333Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0,\"Confirmed\":\"\",\"Unlinked\":null,\"Requested\":\"0001-01-01T00:00:00Z\"}',0,0,0);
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
(0x74726F7570655F6163636F756E745F636C61696D2F4033636464373835383033353932646536656539613062313638656138356366353462396130363762663862323631396364646461343638383332376139386464,1,32,4294967297,1,'{\"Account\":7153112001809848}'),
(0x74726F7570655F6163636F756E745F636C61696D2F4034393862613835656535346637653866643234376661303931646466353932363936636231616464306430626433643638346265333831363032346464376237,1,30,4294967297,1,'{\"Account\":5021883241900444}'),
(0x74726F7570655F6163636F756E745F636C61696D2F4037373430366665373765386463373534363065363166666232313238623337336536353266616361336630386263333266643164333537643834343937306138,1,33,4294967297,1,'{\"Account\":5021883241900444}');
/*!40000 ALTER TABLE `compat_troupe_account_claim` ENABLE KEYS */;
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
(0x686973746F72792F30,1,49,4294967298,1,'{\"Seen\":\"2026-12-29T11:29:07.798081623Z\",\"Paused\":false,\"SharedClock\":true,\"Horizon\":\"0001-01-01T00:00:00Z\",\"Began\":{\"profile\":\"2026-12-29T11:29:04.989663049Z\"},\"Days\":[{\"Date\":\"2026-12-29\",\"Entries\":0,\"Bytes\":0}],\"Counted\":\"2026-12-29T11:28:07.798082052Z\"}');
/*!40000 ALTER TABLE `compat_history_status` ENABLE KEYS */;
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
(0x6D712F30,1,53,4294967297,1,'{\"Era\":1798543745325395,\"Floor\":8,\"Read\":8,\"ReadAt\":1798543749189665224,\"Late\":[{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":2,\"Name\":\"\"},\"Next\":6}],\"Layout\":{\"Cluster\":1,\"Servers\":[\"n1\"],\"From\":\"\"}}'),
(0x6D712F302F706175736564,1,53,4294967298,1,'{\"Era\":1798543745325395,\"Floor\":0,\"Read\":8,\"ReadAt\":1798543749175033000,\"Late\":null,\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}');
/*!40000 ALTER TABLE `compat_mq` ENABLE KEYS */;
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
(0x32333A706C617965722F353032313838333234313930303434342031312E3232332E31312E3131,1,35,4294967297,1,'{\"time\":\"2026-12-29T11:29:06.653862Z\",\"cause\":\"handler\",\"handler\":\"Earn\",\"changes\":[{\"path\":\"Copper\",\"before\":0,\"after\":12}],\"was\":\"0\",\"is\":\"jupj7kh6a3wo\"}',1798543746653862),
(0x32333A706C617965722F383039373133363932363230373238342031312E3232322E31312E3131,1,34,4294967297,1,'{\"time\":\"2026-12-29T11:29:06.645157Z\",\"cause\":\"handler\",\"handler\":\"Earn\",\"changes\":[{\"path\":\"Copper\",\"before\":0,\"after\":11}],\"was\":\"0\",\"is\":\"36nye2nuz12ir\"}',1798543746645157),
(0x383A706C617965722F312031312E3231362E31312E3131,1,22,4294967300,1,'{\"time\":\"2026-12-29T11:29:06.827668Z\",\"cause\":\"handler\",\"handler\":\"Earn\",\"changes\":[{\"path\":\"Copper\",\"before\":0,\"after\":500}],\"action\":\"000663c4192429153bf407384266ba68\",\"was\":\"0\",\"is\":\"3l4xmitp4gr2j\"}',1798543746827668);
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
(0x6E323A6E3120313464363633633431393039303064623132,0,0,0,0,'{\"node\":\"n1\",\"session\":4,\"kinds\":[\"gate_keys\",\"history\",\"mq\",\"mq_partition\",\"player\",\"troupe_account\",\"troupe_account_claim\",\"troupe_account_throttle\"],\"from\":\"2026-12-29T11:29:05.024219179Z\",\"until\":\"2026-12-29T11:29:06.839314373Z\",\"ended\":true,\"types\":{\"profile\":{\"version\":1,\"omitted\":[\"Mail\",\"Outbox.Due\",\"Outbox.Sent\",\"Outbox.SentAt\",\"Outbox.Last.Era\",\"Outbox.Last.Seq\",\"Outbox.In.Era\",\"Outbox.In.Seq\",\"Outbox.Partitions\",\"Outbox.InPartition.Era\",\"Outbox.InPartition.Seq\",\"Outbox.Out\",\"Outbox.Deleted\",\"Outbox.Jobs.Floor\",\"Outbox.Jobs.Done\"]}}}',1798543746839314),
(0x6E323A6E312032326264363633633431393333353161643132,0,0,0,0,'{\"node\":\"n1\",\"session\":43,\"kinds\":[\"gate_keys\",\"history\",\"mq\",\"mq_partition\",\"player\",\"troupe_account\",\"troupe_account_claim\",\"troupe_account_throttle\"],\"from\":\"2026-12-29T11:29:07.797421127Z\",\"until\":\"2026-12-29T11:29:09.298091332Z\",\"ended\":true,\"types\":{\"profile\":{\"version\":1,\"omitted\":[\"Mail\",\"Outbox.Due\",\"Outbox.Sent\",\"Outbox.SentAt\",\"Outbox.Last.Era\",\"Outbox.Last.Seq\",\"Outbox.In.Era\",\"Outbox.In.Seq\",\"Outbox.Partitions\",\"Outbox.InPartition.Era\",\"Outbox.InPartition.Seq\",\"Outbox.Out\",\"Outbox.Deleted\",\"Outbox.Jobs.Floor\",\"Outbox.Jobs.Done\"]}}}',1798543749298091);
/*!40000 ALTER TABLE `compat_history_links` ENABLE KEYS */;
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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_cluster`
--

LOCK TABLES `compat_troupe_cluster` WRITE;
/*!40000 ALTER TABLE `compat_troupe_cluster` DISABLE KEYS */;
INSERT INTO `compat_troupe_cluster` VALUES
(0x74726F7570653A636C7573746572,0,0,12884901889,1,'{\"name\":\"world\",\"id\":\"b90934026713ff6c\",\"generation\":1,\"node\":\"n1\",\"heartbeat\":\"5dbd078093f2a618\",\"index\":51}');
/*!40000 ALTER TABLE `compat_troupe_cluster` ENABLE KEYS */;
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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_clock`
--

LOCK TABLES `compat_troupe_clock` WRITE;
/*!40000 ALTER TABLE `compat_troupe_clock` DISABLE KEYS */;
INSERT INTO `compat_troupe_clock` VALUES
(0x7265666572656E6365,0,0,8589934593,1,'{\"time\":\"2026-01-01T00:00:00Z\",\"revision\":1}');
/*!40000 ALTER TABLE `compat_troupe_clock` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_audit`
--

DROP TABLE IF EXISTS `compat_troupe_audit`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_audit` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_user` varbinary(255) NOT NULL DEFAULT '',
  `ix_actor` varbinary(255) NOT NULL DEFAULT '',
  PRIMARY KEY (`doc_key`),
  KEY `compat_troupe_audit_ix_user` (`ix_user`,`doc_key`),
  KEY `compat_troupe_audit_ix_actor` (`ix_actor`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_audit`
--

LOCK TABLES `compat_troupe_audit` WRITE;
/*!40000 ALTER TABLE `compat_troupe_audit` DISABLE KEYS */;
INSERT INTO `compat_troupe_audit` VALUES
(0x3030303636336334313932316566623831643064646332353433633366616339,0,0,8589934593,1,'{\"id\":\"000663c41921efb81d0ddc2543c3fac9\",\"at\":\"2026-12-29T11:29:06.658232307Z\",\"node\":\"n1\",\"user\":\"local\",\"do\":\"call\",\"actor\":\"player/1\",\"method\":\"Earn\",\"why\":\"typo\",\"done\":true,\"failed\":true,\"detail\":\"(not recorded)\",\"outcome\":\"call player/1.Earn: troupe: bad arguments: Earn: argument 1: want int64, got \\\"5oo\\\"; write a whole number from -9223372036854775808 to 9223372036854775807, without separators\"}',0x323562663865316132333933663131303864333730323962,0x643235393862663463643366396564303735636536343863),
(0x3030303636336334313932343239313533626634303733383432363662613638,0,0,8589934593,1,'{\"id\":\"000663c4192429153bf407384266ba68\",\"at\":\"2026-12-29T11:29:06.80398966Z\",\"node\":\"n1\",\"user\":\"local\",\"do\":\"call\",\"actor\":\"player/1\",\"method\":\"Earn\",\"why\":\"lost in the outage 补偿\",\"done\":true,\"detail\":\"500\",\"outcome\":\"null\"}',0x323562663865316132333933663131303864333730323962,0x643235393862663463643366396564303735636536343863);
/*!40000 ALTER TABLE `compat_troupe_audit` ENABLE KEYS */;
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
  `ix_account` bigint(20) NOT NULL DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_troupe_account_search_ix_account` (`ix_account`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_account_search`
--

LOCK TABLES `compat_troupe_account_search` WRITE;
/*!40000 ALTER TABLE `compat_troupe_account_search` DISABLE KEYS */;
INSERT INTO `compat_troupe_account_search` VALUES
(0x306272756365406578616D706C652E636F6D2035303231383833323431393030343434,0,0,0,0,'{}',5021883241900444),
(0x306461726B6B6E696768742035303231383833323431393030343434,0,0,0,0,'{}',5021883241900444),
(0x306C756E61406578616D706C652E636F6D2037313533313132303031383039383438,0,0,0,0,'{}',7153112001809848),
(0x30E69C88E58589E9AA91E5A3AB2037313533313132303031383039383438,0,0,0,0,'{}',7153112001809848),
(0x3161726B6B6E696768742035303231383833323431393030343434,0,0,0,0,'{}',5021883241900444),
(0x316768742035303231383833323431393030343434,0,0,0,0,'{}',5021883241900444),
(0x31696768742035303231383833323431393030343434,0,0,0,0,'{}',5021883241900444),
(0x316B6B6E696768742035303231383833323431393030343434,0,0,0,0,'{}',5021883241900444),
(0x316B6E696768742035303231383833323431393030343434,0,0,0,0,'{}',5021883241900444),
(0x316E696768742035303231383833323431393030343434,0,0,0,0,'{}',5021883241900444),
(0x31726B6B6E696768742035303231383833323431393030343434,0,0,0,0,'{}',5021883241900444),
(0x31E58589E9AA91E5A3AB2037313533313132303031383039383438,0,0,0,0,'{}',7153112001809848),
(0x31E5A3AB2037313533313132303031383039383438,0,0,0,0,'{}',7153112001809848),
(0x31E9AA91E5A3AB2037313533313132303031383039383438,0,0,0,0,'{}',7153112001809848);
/*!40000 ALTER TABLE `compat_troupe_account_search` ENABLE KEYS */;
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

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
-- Table structure for table `compat_account`
--

DROP TABLE IF EXISTS `compat_account`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_account` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_gold` bigint(20) NOT NULL DEFAULT 0,
  `ix_outbox_due` bigint(20) NOT NULL DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_account_ix_gold` (`ix_gold`,`doc_key`),
  KEY `compat_account_ix_outbox_due` (`ix_outbox_due`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_account`
--

LOCK TABLES `compat_account` WRITE;
/*!40000 ALTER TABLE `compat_account` DISABLE KEYS */;
INSERT INTO `compat_account` VALUES
(0x706C617965722F40616E6E,1,32,4294967297,1,'{\"Gold\":697,\"Receipts\":[0,1,2,3],\"Mail\":null,\"Outbox\":{\"Due\":1798330688605250,\"Sent\":4,\"SentAt\":1798330685605250,\"Last\":{\"Era\":1798330683599077,\"Seq\":5},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":[{\"Number\":4,\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"bob\"},\"Method\":\"Receive\",\"Args\":\"CglpbiBvdXRib3g=\",\"At\":1798330685605250,\"Trace\":\"\"}],\"Deleted\":false}}',697,1798330688605250),
(0x706C617965722F40626F62,1,36,4294967297,1,'{\"Gold\":300,\"Receipts\":null,\"Mail\":[\"processed\"],\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798330683599077,\"Seq\":4},\"Out\":null,\"Deleted\":false}}',300,0),
(0x706C617965722F40676F6E65,1,13,4294967298,1,'{\"Gold\":0,\"Receipts\":null,\"Mail\":null,\"Outbox\":{\"Due\":1798330744616878,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":1798330683599077,\"Seq\":2},\"Out\":null,\"Deleted\":true}}',0,1798330744616878);
/*!40000 ALTER TABLE `compat_account` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_vault`
--

DROP TABLE IF EXISTS `compat_vault`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_vault` (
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
-- Dumping data for table `compat_vault`
--

LOCK TABLES `compat_vault` WRITE;
/*!40000 ALTER TABLE `compat_vault` DISABLE KEYS */;
INSERT INTO `compat_vault` VALUES
(0x6775696C642F31,1,37,4294967297,1,'{\"Gold\":3}');
/*!40000 ALTER TABLE `compat_vault` ENABLE KEYS */;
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
(0x676174655F6B6579732F30,1,30,4294967296,1,'{\"Secret\":\"o+9zX7fR66AvJVqhx8ZBhN5A6QssAgxPBY2zz1TpsJw=\"}');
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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_mq`
--

LOCK TABLES `compat_mq` WRITE;
/*!40000 ALTER TABLE `compat_mq` DISABLE KEYS */;
INSERT INTO `compat_mq` VALUES
(0x6D712F30,1,38,4294967296,1,'{\"Era\":1798330683599077,\"Floor\":5,\"Read\":5,\"ReadAt\":1798330684696840036,\"Late\":[{\"To\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"bob\"},\"Next\":5}],\"Layout\":{\"Cluster\":1,\"Servers\":[\"n1\"],\"From\":\"\"}}');
/*!40000 ALTER TABLE `compat_mq` ENABLE KEYS */;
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
  `ix_set` varbinary(255) NOT NULL DEFAULT '',
  PRIMARY KEY (`doc_key`),
  KEY `compat_rollout_ix_set` (`ix_set`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_rollout`
--

LOCK TABLES `compat_rollout` WRITE;
/*!40000 ALTER TABLE `compat_rollout` DISABLE KEYS */;
INSERT INTO `compat_rollout` VALUES
(0x726F6C6C6F75742F407461626C6573,1,14,4294967300,1,'{\"Set\":\"tables\",\"Seq\":1798330684777,\"Base\":{\"ID\":\"fa59ff97f2b881ea\",\"Act\":1798330684750},\"Next\":{\"ID\":\"65a4f8f4247cda78\",\"Act\":1798330684777},\"Reach\":{\"Nodes\":null,\"Since\":0,\"Share\":0,\"Only\":[{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"ann\"}]},\"Before\":[{\"ID\":\"\",\"Act\":0},{\"ID\":\"85970014dd1ebf43\",\"Act\":1798330684717}],\"Kept\":[{\"ID\":\"85970014dd1ebf43\",\"Bytes\":63},{\"ID\":\"fa59ff97f2b881ea\",\"Bytes\":63},{\"ID\":\"65a4f8f4247cda78\",\"Bytes\":63}],\"Acts\":[{\"At\":\"2026-12-27T00:18:04.717576829+00:00\",\"By\":\"\",\"Do\":\"apply\",\"Version\":\"85970014dd1ebf43\",\"To\":\"\",\"Why\":\"new price\"},{\"At\":\"2026-12-27T00:18:04.75082414+00:00\",\"By\":\"\",\"Do\":\"apply\",\"Version\":\"fa59ff97f2b881ea\",\"To\":\"\",\"Why\":\"new price\"},{\"At\":\"2026-12-27T00:18:04.777268682+00:00\",\"By\":\"\",\"Do\":\"apply\",\"Version\":\"65a4f8f4247cda78\",\"To\":\"player/ann\",\"Why\":\"new price\"}],\"Taken\":null}',0x7461626C6573);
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
  `ix_of` varbinary(255) NOT NULL DEFAULT '',
  PRIMARY KEY (`doc_key`),
  KEY `compat_rollout_part_ix_of` (`ix_of`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_rollout_part`
--

LOCK TABLES `compat_rollout_part` WRITE;
/*!40000 ALTER TABLE `compat_rollout_part` DISABLE KEYS */;
INSERT INTO `compat_rollout_part` VALUES
(0x7461626C65732F363561346638663432343763646137382F30303030,1,14,4294967297,1,'{\"Of\":\"tables/65a4f8f4247cda78\",\"N\":0,\"Data\":\"CUl0ZW1zLmNzdjRJRCxOYW1lLFByaWNlLENvb2xkb3duCjEsc3dvcmQsNDAsMnMKMiznm77niYwsMjUsMW0K\"}',0x7461626C65732F36356134663866343234376364613738),
(0x7461626C65732F383539373030313464643165626634332F30303030,1,14,4294967297,1,'{\"Of\":\"tables/85970014dd1ebf43\",\"N\":0,\"Data\":\"CUl0ZW1zLmNzdjRJRCxOYW1lLFByaWNlLENvb2xkb3duCjEsc3dvcmQsMjAsMnMKMiznm77niYwsMjUsMW0K\"}',0x7461626C65732F38353937303031346464316562663433),
(0x7461626C65732F666135396666393766326238383165612F30303030,1,14,4294967297,1,'{\"Of\":\"tables/fa59ff97f2b881ea\",\"N\":0,\"Data\":\"CUl0ZW1zLmNzdjRJRCxOYW1lLFByaWNlLENvb2xkb3duCjEsc3dvcmQsMzAsMnMKMiznm77niYwsMjUsMW0K\"}',0x7461626C65732F66613539666639376632623838316561);
/*!40000 ALTER TABLE `compat_rollout_part` ENABLE KEYS */;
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

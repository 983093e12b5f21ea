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
-- Table structure for table `compat_gambler`
--

DROP TABLE IF EXISTS `compat_gambler`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_gambler` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_gold` bigint(20) DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_gambler_ix_gold` (`ix_gold`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_gambler`
--

LOCK TABLES `compat_gambler` WRITE;
/*!40000 ALTER TABLE `compat_gambler` DISABLE KEYS */;
INSERT INTO `compat_gambler` VALUES
(0x67616D626C65722F34353033353939363237333730343936,1,19,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"table\",\"Room\":\"ABCDEFGHIJKLMNOPQRSTUVWX27\",\"Seat\":0,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"ABCDEFGHIJKLMNOPQRSTUVWX27\"},\"Pass\":635856279782877925,\"Entered\":true,\"Mode\":\"\",\"Past\":null,\"Stake\":100,\"Settled\":[{\"Pass\":635856279782877925,\"Last\":1}]}},\"Gold\":-90,\"Receipts\":[{\"Prize\":10,\"Payout\":0,\"Interim\":true,\"Aborted\":false}]}',-90),
(0x67616D626C65722F34353033353939363237333730343938,1,18,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":true,\"Mode\":\"\",\"Past\":[{\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"ABCDEFGHIJKLMNOPQRSTUVWX27\"},\"Pass\":1501326738991195421}]}},\"Gold\":-100,\"Receipts\":null}',-100),
(0x74726F7570653A436865636B53617665,0,0,4294967297,1,NULL,NULL);
/*!40000 ALTER TABLE `compat_gambler` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_table`
--

DROP TABLE IF EXISTS `compat_table`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_table` (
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
-- Dumping data for table `compat_table`
--

LOCK TABLES `compat_table` WRITE;
/*!40000 ALTER TABLE `compat_table` DISABLE KEYS */;
INSERT INTO `compat_table` VALUES
(0x7461626C652F404142434445464748494A4B4C4D4E4F5051525354555657583237,1,31,8589934592,0,NULL);
/*!40000 ALTER TABLE `compat_table` ENABLE KEYS */;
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
(0x7461626C652F404142434445464748494A4B4C4D4E4F5051525354555657583237,1,31,4294967298,1,'{\"Due\":\"2027-01-04T17:30:46.162490078+00:00\",\"Members\":[{\"Player\":{\"Kind\":\"gambler\",\"Node\":\"\",\"ID\":4503599627370496,\"Name\":\"\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-04T17:30:34.999399421+00:00\",\"Number\":0,\"Pass\":635856279782877925,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":100,\"Paid\":100,\"Settled\":3,\"Settlements\":[\"20\",\"30\"]},{\"Player\":{\"Kind\":\"gambler\",\"Node\":\"\",\"ID\":4503599627370498,\"Name\":\"\"},\"Name\":\"\",\"Status\":2,\"Since\":\"2027-01-04T17:30:35.047504487+00:00\",\"Number\":0,\"Pass\":1501326738991195421,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":100,\"Paid\":100,\"HeldSince\":\"2027-01-04T17:30:35.047507984+00:00\",\"HeldFor\":86400000000000,\"Freed\":true}],\"Opened\":\"2027-01-04T17:30:34.999393429+00:00\",\"LastNumber\":0,\"Mode\":\"\",\"Remember\":true,\"Ended\":\"0001-01-01T00:00:00Z\",\"Deleted\":\"0001-01-01T00:00:00Z\",\"Aborted\":false,\"Finished\":false,\"TimeoutSet\":\"0001-01-01T00:00:00Z\",\"Timeout\":0,\"Node\":\"\",\"Pauses\":null,\"Sessions\":null,\"MaxPause\":86400000000000,\"Stopped\":\"2027-01-04T17:30:36.162490078+00:00\"}',1799083846162490);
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
(0x74726F7570652E726F6F6D2E7761746368646F672F30,1,29,4294967297,1,'{\"Checked\":\"2027-01-04T17:30:36.161289919+00:00\",\"Outages\":[{\"Start\":\"2027-01-04T17:30:35.106899075+00:00\",\"End\":\"2027-01-04T17:30:36.153971599+00:00\",\"Length\":1047072524}]}');
/*!40000 ALTER TABLE `compat_troupe_room_outages` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_leaderboard`
--

DROP TABLE IF EXISTS `compat_troupe_leaderboard`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_leaderboard` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_unindexed` bigint(20) DEFAULT 0,
  `ix_due` bigint(20) DEFAULT 0,
  `ix_expires` bigint(20) DEFAULT 0,
  `ix_planned` bigint(20) DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_troupe_leaderboard_ix_unindexed` (`ix_unindexed`,`doc_key`),
  KEY `compat_troupe_leaderboard_ix_due` (`ix_due`,`doc_key`),
  KEY `compat_troupe_leaderboard_ix_expires` (`ix_expires`,`doc_key`),
  KEY `compat_troupe_leaderboard_ix_planned` (`ix_planned`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_leaderboard`
--

LOCK TABLES `compat_troupe_leaderboard` WRITE;
/*!40000 ALTER TABLE `compat_troupe_leaderboard` DISABLE KEYS */;
INSERT INTO `compat_troupe_leaderboard` VALUES
(0x74726F7570655F6C6561646572626F6172642F4077696E6E696E6773,1,20,4294967297,2,'{\"Sequence\":2,\"Changes\":\"AAAAAAAAAAAAAAAKAAAAAAAAAAEAGABnYW1ibGVy/jQ1MDM1OTk2MjczNzA0OTY=\",\"Receipts\":\"7ixsnDQVXk8=\",\"NoPages\":true,\"NoBatches\":true,\"Season\":{\"Board\":\"winnings\",\"Number\":1,\"Start\":\"2027-01-04T17:30:35.097475419Z\",\"End\":\"0001-01-01T00:00:00Z\"},\"IndexedFrom\":1,\"Keep\":2592000000000000,\"Due\":9223372036854775807,\"Expires\":9223372036854775807,\"Planned\":1799083835098}',0,9223372036854775807,9223372036854775807,1799083835098);
/*!40000 ALTER TABLE `compat_troupe_leaderboard` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_leaderboard_seasons`
--

DROP TABLE IF EXISTS `compat_troupe_leaderboard_seasons`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_leaderboard_seasons` (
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
-- Dumping data for table `compat_troupe_leaderboard_seasons`
--

LOCK TABLES `compat_troupe_leaderboard_seasons` WRITE;
/*!40000 ALTER TABLE `compat_troupe_leaderboard_seasons` DISABLE KEYS */;
INSERT INTO `compat_troupe_leaderboard_seasons` VALUES
(0x74726F7570655F6C6561646572626F6172642F4077696E6E696E6773,1,20,8589934593,1,'{\"Seasons\":null}');
/*!40000 ALTER TABLE `compat_troupe_leaderboard_seasons` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_leaderboard_page`
--

DROP TABLE IF EXISTS `compat_troupe_leaderboard_page`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_leaderboard_page` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_group` varbinary(255) DEFAULT '',
  PRIMARY KEY (`doc_key`),
  KEY `compat_troupe_leaderboard_page_ix_group` (`ix_group`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_leaderboard_page`
--

LOCK TABLES `compat_troupe_leaderboard_page` WRITE;
/*!40000 ALTER TABLE `compat_troupe_leaderboard_page` DISABLE KEYS */;
/*!40000 ALTER TABLE `compat_troupe_leaderboard_page` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_leaderboard_receipts`
--

DROP TABLE IF EXISTS `compat_troupe_leaderboard_receipts`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_leaderboard_receipts` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_group` varbinary(255) DEFAULT '',
  PRIMARY KEY (`doc_key`),
  KEY `compat_troupe_leaderboard_receipts_ix_group` (`ix_group`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_leaderboard_receipts`
--

LOCK TABLES `compat_troupe_leaderboard_receipts` WRITE;
/*!40000 ALTER TABLE `compat_troupe_leaderboard_receipts` DISABLE KEYS */;
/*!40000 ALTER TABLE `compat_troupe_leaderboard_receipts` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_leaderboard_player`
--

DROP TABLE IF EXISTS `compat_troupe_leaderboard_player`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_leaderboard_player` (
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
-- Dumping data for table `compat_troupe_leaderboard_player`
--

LOCK TABLES `compat_troupe_leaderboard_player` WRITE;
/*!40000 ALTER TABLE `compat_troupe_leaderboard_player` DISABLE KEYS */;
INSERT INTO `compat_troupe_leaderboard_player` VALUES
(0x3463643962326661393564643738373232636535633466372F77696E6E696E67732F31,0,0,1,1,'{\"Board\":\"winnings\",\"Season\":1}');
/*!40000 ALTER TABLE `compat_troupe_leaderboard_player` ENABLE KEYS */;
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
(0x74726F7570653A636C7573746572,0,0,17179869185,1,'{\"name\":\"mygame\",\"id\":\"539d0e68bd087c28\",\"generation\":1,\"node\":\"n1\",\"heartbeat\":\"f8f45224667aa6c0\",\"index\":32,\"at\":1799083836146}'),
(0x74726F7570653A70726F62653A30,0,0,12884901889,1,'{\"padding\":\"................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................................\"}');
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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_clock`
--

LOCK TABLES `compat_troupe_clock` WRITE;
/*!40000 ALTER TABLE `compat_troupe_clock` DISABLE KEYS */;
INSERT INTO `compat_troupe_clock` VALUES
(0x7265666572656E6365,0,0,4294967297,1,'{\"time\":\"2027-01-04T17:30:34.938304508Z\",\"revision\":0}');
/*!40000 ALTER TABLE `compat_troupe_clock` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_gambler_history`
--

DROP TABLE IF EXISTS `compat_gambler_history`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_gambler_history` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_time` bigint(20) DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_gambler_history_ix_time` (`ix_time`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_gambler_history`
--

LOCK TABLES `compat_gambler_history` WRITE;
/*!40000 ALTER TABLE `compat_gambler_history` DISABLE KEYS */;
INSERT INTO `compat_gambler_history` VALUES
(0x32343A67616D626C65722F343530333539393632373337303439362031312E3231332E31312E3131,1,19,4294967297,1,'{\"time\":\"2027-01-04T17:30:34.980412Z\",\"cause\":\"handler\",\"handler\":\"RoomMessage\",\"reason\":\"seat in table/ABCDEFGHIJKLMNOPQRSTUVWX27\",\"from\":\"table/ABCDEFGHIJKLMNOPQRSTUVWX27\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":-100}],\"was\":\"0\",\"is\":\"hgs2lsmhfh22\"}',1799083834980412),
(0x32343A67616D626C65722F343530333539393632373337303439362031312E3231332E31312E3132,1,19,4294967298,1,'{\"time\":\"2027-01-04T17:30:35.025902Z\",\"cause\":\"handler\",\"handler\":\"RoomMessage\",\"reason\":\"result of table/ABCDEFGHIJKLMNOPQRSTUVWX27\",\"changes\":[{\"path\":\"Gold\",\"before\":-100,\"after\":-90}],\"was\":\"hgs2lsmhfh22\",\"is\":\"ho8r0l8j77b4\"}',1799083835025902),
(0x32343A67616D626C65722F343530333539393632373337303439382031312E3231322E31312E3131,1,18,4294967297,1,'{\"time\":\"2027-01-04T17:30:34.979022Z\",\"cause\":\"handler\",\"handler\":\"RoomMessage\",\"reason\":\"seat in table/ABCDEFGHIJKLMNOPQRSTUVWX27\",\"from\":\"table/ABCDEFGHIJKLMNOPQRSTUVWX27\",\"changes\":[{\"path\":\"Gold\",\"before\":0,\"after\":-100}],\"was\":\"0\",\"is\":\"hgs2lsmhfh22\"}',1799083834979022);
/*!40000 ALTER TABLE `compat_gambler_history` ENABLE KEYS */;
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
  `ix_time` bigint(20) DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_history_links_ix_time` (`ix_time`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_history_links`
--

LOCK TABLES `compat_history_links` WRITE;
/*!40000 ALTER TABLE `compat_history_links` DISABLE KEYS */;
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

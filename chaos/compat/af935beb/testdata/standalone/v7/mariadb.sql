/*M!999999\- enable the sandbox mode */ 
-- MariaDB dump 10.19  Distrib 10.11.19-MariaDB, for debian-linux-gnu (x86_64)
--
-- Host: 127.0.0.1    Database: arena_b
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
  PRIMARY KEY (`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_player`
--

LOCK TABLES `compat_player` WRITE;
/*!40000 ALTER TABLE `compat_player` DISABLE KEYS */;
INSERT INTO `compat_player` VALUES
(0x706C617965722F31,0,0,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Name\":\"Runner 825\",\"Gold\":60,\"Rating\":1000,\"LastArena\":\"\",\"LastPrize\":{\"Gold\":0,\"Rating\":0}}'),
(0x706C617965722F32,0,0,4294967297,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Name\":\"Runner 483\",\"Gold\":0,\"Rating\":1000,\"LastArena\":\"\",\"LastPrize\":{\"Gold\":0,\"Rating\":0}}'),
(0x706C617965722F33,0,0,4294967297,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Name\":\"Runner 858\",\"Gold\":0,\"Rating\":1000,\"LastArena\":\"\",\"LastPrize\":{\"Gold\":0,\"Rating\":0}}'),
(0x706C617965722F34363035303039343733323635383338,0,0,4294967300,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"arena\",\"Room\":\"6FTAHVRBZQKVAXXYOHKFRUFP4E\",\"Seat\":2,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"ranked\",\"Since\":\"2027-01-01T08:51:28.910676532+00:00\",\"Match\":\"6FTAHVRBZQKVAXXYOHKFRUFP4E\",\"Seat\":2,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false,\"Seated\":\"2027-01-01T08:51:31.107053963+00:00\"},\"Room\":{\"Kind\":\"arena\",\"Node\":\"\",\"ID\":0,\"Name\":\"6FTAHVRBZQKVAXXYOHKFRUFP4E\"},\"Pass\":1022297772151622395,\"Entered\":false,\"Mode\":\"ranked\",\"Past\":null}},\"Name\":\"Cid\",\"Gold\":0,\"Rating\":1000,\"LastArena\":\"\",\"LastPrize\":{\"Gold\":0,\"Rating\":0}}'),
(0x706C617965722F34383635323039333135333030323938,0,0,4294967301,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"arena\",\"Room\":\"UJ4D4MMYPEHVLFDRGTFL3V7RAR\",\"Seat\":1,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"arena\",\"Node\":\"\",\"ID\":0,\"Name\":\"UJ4D4MMYPEHVLFDRGTFL3V7RAR\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"ranked\",\"Past\":[{\"Room\":{\"Kind\":\"arena\",\"Node\":\"\",\"ID\":0,\"Name\":\"UJ4D4MMYPEHVLFDRGTFL3V7RAR\"},\"Pass\":0}]}},\"Name\":\"Eve\",\"Gold\":0,\"Rating\":992,\"LastArena\":\"UJ4D4MMYPEHVLFDRGTFL3V7RAR\",\"LastPrize\":{\"Gold\":0,\"Rating\":-8}}'),
(0x706C617965722F35383334303830313930303533373130,0,0,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"puzzle\",\"Room\":\"daily\",\"Seat\":0,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"puzzle\",\"Node\":\"\",\"ID\":0,\"Name\":\"daily\"},\"Pass\":3758878909691472594,\"Entered\":false,\"Mode\":\"solo\",\"Past\":null}},\"Name\":\"Fay\",\"Gold\":0,\"Rating\":1000,\"LastArena\":\"\",\"LastPrize\":{\"Gold\":0,\"Rating\":0}}'),
(0x706C617965722F36313530383432333239313039313132,0,0,4294967301,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"arena\",\"Room\":\"6FTAHVRBZQKVAXXYOHKFRUFP4E\",\"Seat\":1,\"Playing\":true,\"Party\":{\"Code\":\"SYNDV0M8VT\"},\"Stored\":{\"Search\":{\"Queue\":\"ranked\",\"Since\":\"2027-01-01T08:51:28.88954527+00:00\",\"Match\":\"6FTAHVRBZQKVAXXYOHKFRUFP4E\",\"Seat\":1,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false,\"Seated\":\"2027-01-01T08:51:31.107286984+00:00\"},\"Room\":{\"Kind\":\"arena\",\"Node\":\"\",\"ID\":0,\"Name\":\"6FTAHVRBZQKVAXXYOHKFRUFP4E\"},\"Pass\":6991246085935846276,\"Entered\":false,\"Mode\":\"ranked\",\"Past\":null}},\"Name\":\"鲍勃\",\"Gold\":0,\"Rating\":1000,\"LastArena\":\"\",\"LastPrize\":{\"Gold\":0,\"Rating\":0}}'),
(0x706C617965722F38323330373830303337373635363636,0,0,4294967301,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"arena\",\"Room\":\"6FTAHVRBZQKVAXXYOHKFRUFP4E\",\"Seat\":0,\"Playing\":true,\"Party\":{\"Code\":\"SYNDV0M8VT\"},\"Stored\":{\"Search\":{\"Queue\":\"ranked\",\"Since\":\"2027-01-01T08:51:28.88930507+00:00\",\"Match\":\"6FTAHVRBZQKVAXXYOHKFRUFP4E\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false,\"Seated\":\"2027-01-01T08:51:31.104088578+00:00\"},\"Room\":{\"Kind\":\"arena\",\"Node\":\"\",\"ID\":0,\"Name\":\"6FTAHVRBZQKVAXXYOHKFRUFP4E\"},\"Pass\":6431621569092089289,\"Entered\":false,\"Mode\":\"ranked\",\"Past\":null}},\"Name\":\"Ann\",\"Gold\":0,\"Rating\":1000,\"LastArena\":\"\",\"LastPrize\":{\"Gold\":0,\"Rating\":0}}'),
(0x706C617965722F38383531363134343336393137333432,0,0,4294967301,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"arena\",\"Room\":\"UJ4D4MMYPEHVLFDRGTFL3V7RAR\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"arena\",\"Node\":\"\",\"ID\":0,\"Name\":\"UJ4D4MMYPEHVLFDRGTFL3V7RAR\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"ranked\",\"Past\":[{\"Room\":{\"Kind\":\"arena\",\"Node\":\"\",\"ID\":0,\"Name\":\"UJ4D4MMYPEHVLFDRGTFL3V7RAR\"},\"Pass\":68964795167978976}]}},\"Name\":\"Dee\",\"Gold\":0,\"Rating\":1000,\"LastArena\":\"\",\"LastPrize\":{\"Gold\":0,\"Rating\":0}}'),
(0x74726F7570653A436865636B53617665,0,0,60129542145,1,NULL);
/*!40000 ALTER TABLE `compat_player` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_arena`
--

DROP TABLE IF EXISTS `compat_arena`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_arena` (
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
-- Dumping data for table `compat_arena`
--

LOCK TABLES `compat_arena` WRITE;
/*!40000 ALTER TABLE `compat_arena` DISABLE KEYS */;
INSERT INTO `compat_arena` VALUES
(0x6172656E612F4036465441485652425A514B56415858594F484B46525546503445,0,0,4005281248057491468,1,'{\"Room\":{},\"Scores\":[5,0,0],\"Coins\":[{\"X\":315.61273,\"Y\":462.69534},{\"X\":173.25127,\"Y\":455.85864},{\"X\":107.56784,\"Y\":436.56482},{\"X\":23.571575,\"Y\":440.33038},{\"X\":376.4047,\"Y\":25.775497},{\"X\":300.3189,\"Y\":412.10718},{\"X\":378.297,\"Y\":174.14265},{\"X\":248.90128,\"Y\":461.65643}],\"Countdown\":0,\"Seconds\":26,\"Ticks\":158,\"Runners\":[{\"Pos\":[246.34842,59.0945],\"Seat\":0,\"Dir\":[0,0],\"Rating\":1000,\"Party\":0},{\"Pos\":[420,420],\"Seat\":1,\"Dir\":[0,0],\"Rating\":1000,\"Party\":0},{\"Pos\":[420,60],\"Seat\":2,\"Dir\":[0,0],\"Rating\":1000,\"Party\":1}]}'),
(0x6172656E612F40554A3444344D4D59504548564C4644524754464C335637524152,0,0,4468629131768102922,1,'{\"Room\":{},\"Scores\":[5,0],\"Coins\":[{\"X\":217.83932,\"Y\":457.05},{\"X\":93.573364,\"Y\":399.4813},{\"X\":248.3584,\"Y\":201.533},{\"X\":314.36246,\"Y\":452.9415},{\"X\":399.62128,\"Y\":443.32227},{\"X\":416.44724,\"Y\":338.91656},{\"X\":311.0615,\"Y\":388.77695},{\"X\":67.71077,\"Y\":398.44406}],\"Countdown\":0,\"Seconds\":0,\"Ticks\":660,\"Runners\":[{\"Pos\":[285.731,41.62431],\"Seat\":0,\"Dir\":[0,0],\"Rating\":1000,\"Party\":0},{\"Pos\":[420,420],\"Seat\":1,\"Dir\":[0,0],\"Rating\":1000,\"Party\":1}]}');
/*!40000 ALTER TABLE `compat_arena` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_puzzle`
--

DROP TABLE IF EXISTS `compat_puzzle`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_puzzle` (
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
-- Dumping data for table `compat_puzzle`
--

LOCK TABLES `compat_puzzle` WRITE;
/*!40000 ALTER TABLE `compat_puzzle` DISABLE KEYS */;
INSERT INTO `compat_puzzle` VALUES
(0x70757A7A6C652F406461696C79,0,0,2809688599119790082,1,'{\"Room\":{},\"Pieces\":[1,10]}');
/*!40000 ALTER TABLE `compat_puzzle` ENABLE KEYS */;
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
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_gate_keys`
--

LOCK TABLES `compat_gate_keys` WRITE;
/*!40000 ALTER TABLE `compat_gate_keys` DISABLE KEYS */;
INSERT INTO `compat_gate_keys` VALUES
(0x676174655F6B6579732F30,0,0,9094745161,1,'{\"Secret\":\"/9PFegS0penYktTcwx2GMPGn9ZEpOhzlLSNRe9zOtGQ=\"}');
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
(0x74726F7570655F6163636F756E742F34363035303039343733323635383338,0,0,1,1,'{\"Version\":1,\"ID\":4605009473265838,\"Name\":\"\",\"Email\":\"\",\"Created\":\"2027-01-01T08:51:28.798157214Z\",\"Password\":\"\",\"Links\":null,\"Characters\":[{\"Player\":4605009473265838,\"Realm\":\"\",\"Key\":\"\"}],\"Devices\":[{\"ID\":\"DRLRL5FY2YS6\",\"Hash\":\"2513e74203844a77e805d788089b267f8a625136995893be75776895f638401f\",\"Used\":\"2027-01-01T08:51:28.798158363Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0,\"Confirmed\":\"\",\"Unlinked\":null,\"Requested\":\"0001-01-01T00:00:00Z\"}',0,0,0),
(0x74726F7570655F6163636F756E742F34383635323039333135333030323938,0,0,1,1,'{\"Version\":1,\"ID\":4865209315300298,\"Name\":\"\",\"Email\":\"\",\"Created\":\"2027-01-01T08:51:16.522045678Z\",\"Password\":\"\",\"Links\":null,\"Characters\":[{\"Player\":4865209315300298,\"Realm\":\"\",\"Key\":\"\"}],\"Devices\":[{\"ID\":\"LIGF4HCWCDEV\",\"Hash\":\"e240d01d62862e7eae476629be15adcae2bdfbf186d063d9c3e3ba34233b5294\",\"Used\":\"2027-01-01T08:51:16.522046579Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0,\"Confirmed\":\"\",\"Unlinked\":null,\"Requested\":\"0001-01-01T00:00:00Z\"}',0,0,0),
(0x74726F7570655F6163636F756E742F35383334303830313930303533373130,0,0,1,1,'{\"Version\":1,\"ID\":5834080190053710,\"Name\":\"\",\"Email\":\"\",\"Created\":\"2027-01-01T08:51:16.30285298Z\",\"Password\":\"\",\"Links\":null,\"Characters\":[{\"Player\":5834080190053710,\"Realm\":\"\",\"Key\":\"\"}],\"Devices\":[{\"ID\":\"7T47WLJRKJN7\",\"Hash\":\"c432f154e03184f2b3210d11e1e3d248bc458c64da21dfa873b69436245d1799\",\"Used\":\"2027-01-01T08:51:16.302854042Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0,\"Confirmed\":\"\",\"Unlinked\":null,\"Requested\":\"0001-01-01T00:00:00Z\"}',0,0,0),
(0x74726F7570655F6163636F756E742F36313530383432333239313039313132,0,0,1,1,'{\"Version\":1,\"ID\":6150842329109112,\"Name\":\"\",\"Email\":\"\",\"Created\":\"2027-01-01T08:51:28.674545576Z\",\"Password\":\"\",\"Links\":null,\"Characters\":[{\"Player\":6150842329109112,\"Realm\":\"\",\"Key\":\"\"}],\"Devices\":[{\"ID\":\"JYH7GIDYUH5B\",\"Hash\":\"6aab3020742e2bd6293d251240581d1f424b707ae0c11469aaf7103982dc0f03\",\"Used\":\"2027-01-01T08:51:28.67454671Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0,\"Confirmed\":\"\",\"Unlinked\":null,\"Requested\":\"0001-01-01T00:00:00Z\"}',0,0,0),
(0x74726F7570655F6163636F756E742F38323330373830303337373635363636,0,0,1,1,'{\"Version\":1,\"ID\":8230780037765666,\"Name\":\"\",\"Email\":\"\",\"Created\":\"2027-01-01T08:51:28.622868286Z\",\"Password\":\"\",\"Links\":null,\"Characters\":[{\"Player\":8230780037765666,\"Realm\":\"\",\"Key\":\"\"}],\"Devices\":[{\"ID\":\"PVAGPS6JPTMI\",\"Hash\":\"b0851ab8e41d2945744babd0b33d669ea50b77ca8eb2992ab714cc57f66ee562\",\"Used\":\"2027-01-01T08:51:28.622869269Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0,\"Confirmed\":\"\",\"Unlinked\":null,\"Requested\":\"0001-01-01T00:00:00Z\"}',0,0,0),
(0x74726F7570655F6163636F756E742F38383531363134343336393137333432,0,0,1,1,'{\"Version\":1,\"ID\":8851614436917342,\"Name\":\"\",\"Email\":\"\",\"Created\":\"2027-01-01T08:51:16.497701036Z\",\"Password\":\"\",\"Links\":null,\"Characters\":[{\"Player\":8851614436917342,\"Realm\":\"\",\"Key\":\"\"}],\"Devices\":[{\"ID\":\"WGPFWXLIFCAT\",\"Hash\":\"112ab22e2e2ccd6dd03f368c811e3043a2feaf1da141ffd83eeb38d32f5294fc\",\"Used\":\"2027-01-01T08:51:16.497702151Z\",\"Provider\":\"\",\"Email\":\"\",\"ByOperator\":false}],\"Resets\":null,\"Ban\":null,\"Recheck\":\"0001-01-01T00:00:00Z\",\"EraseAt\":\"0001-01-01T00:00:00Z\",\"Erasing\":false,\"Due\":0,\"Failed\":false,\"Erased\":0,\"Confirmed\":\"\",\"Unlinked\":null,\"Requested\":\"0001-01-01T00:00:00Z\"}',0,0,0);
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
/*!40000 ALTER TABLE `compat_troupe_account_claim` ENABLE KEYS */;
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
(0x6172656E612F4036465441485652425A514B56415858594F484B46525546503445,0,0,3957094395055964163,1,'{\"Due\":\"2027-01-01T08:53:31.036274411+00:00\",\"Members\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":8230780037765666,\"Name\":\"\"},\"Name\":\"Ann\",\"Status\":0,\"Since\":\"2027-01-01T08:52:27.425443006+00:00\",\"Number\":0,\"Pass\":6431621569092089289,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\"},{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":6150842329109112,\"Name\":\"\"},\"Name\":\"鲍勃\",\"Status\":0,\"Since\":\"2027-01-01T08:52:27.425460634+00:00\",\"Number\":0,\"Pass\":6991246085935846276,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\"},{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":4605009473265838,\"Name\":\"\"},\"Name\":\"Cid\",\"Status\":0,\"Since\":\"2027-01-01T08:52:27.425472608+00:00\",\"Number\":0,\"Pass\":1022297772151622395,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\"}],\"Opened\":\"2027-01-01T08:51:31.036274411+00:00\",\"LastNumber\":0,\"Mode\":\"ranked\",\"Remember\":false,\"Ended\":\"0001-01-01T00:00:00Z\",\"Deleted\":\"0001-01-01T00:00:00Z\",\"Aborted\":false,\"Finished\":false,\"TimeoutSet\":\"0001-01-01T00:00:00Z\",\"Timeout\":0}',1798793611036274),
(0x6172656E612F40554A3444344D4D59504548564C4644524754464C335637524152,0,0,3435917289260580874,1,'{\"Due\":\"2027-01-01T08:54:18.775453267+00:00\",\"Members\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":8851614436917342,\"Name\":\"\"},\"Name\":\"Dee\",\"Status\":1,\"Since\":\"2027-01-01T08:51:18.7730451+00:00\",\"Number\":0,\"Pass\":68964795167978976,\"Outcome\":{\"Seat\":0,\"Mode\":\"ranked\",\"Gone\":false,\"Aborted\":false,\"Value\":\"{\\\"Gold\\\":5,\\\"Rating\\\":8}\"},\"Done\":false,\"Failures\":6,\"Retry\":\"2027-01-01T08:52:35.77592562+00:00\"},{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":4865209315300298,\"Name\":\"\"},\"Name\":\"Eve\",\"Status\":1,\"Since\":\"2027-01-01T08:51:18.773107391+00:00\",\"Number\":0,\"Pass\":8874204659162723275,\"Outcome\":null,\"Done\":true,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\"}],\"Opened\":\"2027-01-01T08:51:18.704871801+00:00\",\"LastNumber\":0,\"Mode\":\"ranked\",\"Remember\":false,\"Ended\":\"2027-01-01T08:51:28.576813041+00:00\",\"Deleted\":\"0001-01-01T00:00:00Z\",\"Aborted\":false,\"Finished\":true,\"TimeoutSet\":\"0001-01-01T00:00:00Z\",\"Timeout\":0}',1798793658775453),
(0x70757A7A6C652F406461696C79,0,0,4004844239430090758,1,'{\"Due\":\"2027-01-01T09:01:16.487984666+00:00\",\"Members\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":5834080190053710,\"Name\":\"\"},\"Name\":\"Fay\",\"Status\":0,\"Since\":\"2027-01-01T08:51:16.497290791+00:00\",\"Number\":0,\"Pass\":3758878909691472594,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\"}],\"Opened\":\"2027-01-01T08:51:16.382121971+00:00\",\"LastNumber\":0,\"Mode\":\"solo\",\"Remember\":true,\"Ended\":\"0001-01-01T00:00:00Z\",\"Deleted\":\"0001-01-01T00:00:00Z\",\"Aborted\":false,\"Finished\":false,\"TimeoutSet\":\"2027-01-01T08:51:16.487984666+00:00\",\"Timeout\":600000000000}',1798794076487984),
(0x74726F7570652E726F6F6D2E70617274792F4053594E4456304D385654,0,0,2704972284216475651,1,'{\"Due\":\"2027-01-01T08:53:28.765176041+00:00\",\"Members\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":8230780037765666,\"Name\":\"\"},\"Name\":\"Ann\",\"Status\":0,\"Since\":\"2027-01-01T08:52:27.425163556+00:00\",\"Number\":1,\"Pass\":0,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\"},{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":6150842329109112,\"Name\":\"\"},\"Name\":\"鲍勃\",\"Status\":0,\"Since\":\"2027-01-01T08:52:27.425344086+00:00\",\"Number\":2,\"Pass\":0,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\"}],\"Opened\":\"0001-01-01T00:00:00Z\",\"LastNumber\":2,\"Mode\":\"\",\"Remember\":false,\"Ended\":\"0001-01-01T00:00:00Z\",\"Deleted\":\"0001-01-01T00:00:00Z\",\"Aborted\":false,\"Finished\":false,\"TimeoutSet\":\"0001-01-01T00:00:00Z\",\"Timeout\":0}',1798793608765176);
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
(0x74726F7570652E726F6F6D2E7761746368646F672F30,0,0,8759283598,1,'{\"Checked\":\"2027-01-01T08:52:26.275205054+00:00\",\"Outages\":[{\"Start\":\"2027-01-01T08:51:12.527983499+00:00\",\"End\":\"2027-01-01T08:51:16.26580693+00:00\",\"Length\":3737823431}]}');
/*!40000 ALTER TABLE `compat_troupe_room_outages` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_match`
--

DROP TABLE IF EXISTS `compat_troupe_match`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_match` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_decided` bigint(20) DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_troupe_match_ix_decided` (`ix_decided`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_match`
--

LOCK TABLES `compat_troupe_match` WRITE;
/*!40000 ALTER TABLE `compat_troupe_match` DISABLE KEYS */;
INSERT INTO `compat_troupe_match` VALUES
(0x74726F7570652E6D617463686D616B696E672E6D617463682F4036465441485652425A514B56415858594F484B46525546503445,0,0,3122727831654629379,1,NULL,NULL),
(0x74726F7570652E6D617463686D616B696E672E6D617463682F40554A3444344D4D59504548564C4644524754464C335637524152,0,0,2688549841105059843,1,NULL,NULL);
/*!40000 ALTER TABLE `compat_troupe_match` ENABLE KEYS */;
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
(0x74726F7570655F6C6561646572626F6172642F406C6576656C3A31,0,0,3294170286022197649,2,'{\"Sequence\":864,\"Changes\":null,\"Receipts\":\"LdTlbZh9pVlckvEd9vf5QlW3FOnOwryEVorImn2dsboS0Ce1fIYKhR6Mb81guVJI1DzrWqjxwwQihFZcsejQw256E2+0oLtQTqF+yiBgukliXbl6LsQBA2eiE0B+XVMMnCvp7oMO8vI6BNFoiOPld7VNHQjV8/1anVtRBiuAL2Y=\",\"Season\":{\"Board\":\"level:1\",\"Number\":1,\"Start\":\"2027-01-01T08:51:07.68356467Z\",\"End\":\"0001-01-01T00:00:00Z\"},\"IndexedFrom\":1,\"Keep\":604195200000000000,\"Pays\":true,\"Due\":9223372036854775807,\"Expires\":9223372036854775807,\"Planned\":1798793467684}',0,9223372036854775807,9223372036854775807,1798793467684),
(0x74726F7570655F6C6561646572626F6172642F406C6576656C3AE4B896E7958C,0,0,3962164337759366415,2,'{\"Sequence\":15,\"Changes\":\"\",\"Receipts\":\"\",\"NoPages\":true,\"Season\":{\"Board\":\"level:世界\",\"Number\":2,\"Start\":\"2027-01-01T08:51:43.055193089Z\",\"End\":\"0001-01-01T00:00:00Z\"},\"Began\":9,\"IndexedFrom\":1,\"Keep\":604195200000000000,\"Pays\":true,\"Due\":1798793563168,\"Expires\":9223372036854775807,\"Planned\":1798793503184}',0,1798793563168,9223372036854775807,1798793503184),
(0x74726F7570655F6C6561646572626F6172642F407765656B6C79,0,0,3016739528239762213,2,'{\"Sequence\":1,\"Changes\":\"\",\"Receipts\":null,\"NoPages\":true,\"NoBatches\":true,\"Season\":{\"Board\":\"weekly\",\"Number\":1,\"Start\":\"2027-01-01T08:51:12.725082054Z\",\"End\":\"2027-01-04T00:00:00Z\"},\"IndexedFrom\":1,\"Reset\":\"0 0 * * MON\",\"Keep\":604195200000000000,\"Due\":1799020800000,\"Expires\":9223372036854775807,\"Planned\":1798793472726}',0,1799020800000,9223372036854775807,1798793472726);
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
(0x74726F7570655F6C6561646572626F6172642F406C6576656C3A31,0,0,2667730425224364033,1,'{\"Seasons\":null}'),
(0x74726F7570655F6C6561646572626F6172642F406C6576656C3AE4B896E7958C,0,0,3264883884004785592,1,'{\"Seasons\":[{\"Season\":{\"Board\":\"level:世界\",\"Number\":1,\"Start\":\"2027-01-01T08:51:15.616791974Z\",\"End\":\"2027-01-01T08:51:43.055193089Z\"},\"LowerWins\":false,\"Paid\":true,\"Failed\":[2,3],\"RetryAt\":1798793563168,\"Withdrawn\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":3,\"Name\":\"\"},\"Score\":7,\"Order\":5}],\"Expired\":false}]}'),
(0x74726F7570655F6C6561646572626F6172642F407765656B6C79,0,0,4313846418028940117,1,'{\"Seasons\":null}');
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
INSERT INTO `compat_troupe_leaderboard_page` VALUES
(0x6C6576656C3A312F312F77313034,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":104,\"Records\":\"AAAAKQAAAAAAAAAKAAAAAAAAAFkACQlwbGF5ZXL+NDLnjqnlrrYgNDIAAAAqAAAAAAAAAAkAAAAAAAAAWwAJCXBsYXllcv40M+eOqeWutiA0MwAAACsAAAAAAAAACAAAAAAAAABdAAkJcGxheWVy/jQ0546p5a62IDQ0AAAALAAAAAAAAAAHAAAAAAAAAF8ACQlwbGF5ZXL+NDXnjqnlrrYgNDUAAAAtAAAAAAAAAAYAAAAAAAAAYQAJCXBsYXllcv40NueOqeWutiA0NgAAAC4AAAAAAAAABQAAAAAAAABjAAkJcGxheWVy/jQ3546p5a62IDQ3AAAALwAAAAAAAAAEAAAAAAAAAGUACQlwbGF5ZXL+NDjnjqnlrrYgNDgAAAAwAAAAAAAAAAoAAAAAAAAAZwAJCXBsYXllcv40OeeOqeWutiA0OQ==\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77313231,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":121,\"Records\":\"AAAAMQAAAAAAAAAJAAAAAAAAAGoACQlwbGF5ZXL+NTDnjqnlrrYgNTAAAAAyAAAAAAAAAAgAAAAAAAAAbAAJCXBsYXllcv41MeeOqeWutiA1MQAAADMAAAAAAAAABwAAAAAAAABuAAkJcGxheWVy/jUy546p5a62IDUyAAAANAAAAAAAAAAGAAAAAAAAAHAACQlwbGF5ZXL+NTPnjqnlrrYgNTMAAAA1AAAAAAAAAAUAAAAAAAAAcgAJCXBsYXllcv41NOeOqeWutiA1NAAAADYAAAAAAAAABAAAAAAAAAB0AAkJcGxheWVy/jU1546p5a62IDU1AAAANwAAAAAAAAAKAAAAAAAAAHYACQlwbGF5ZXL+NTbnjqnlrrYgNTYAAAA4AAAAAAAAAAkAAAAAAAAAeAAJCXBsYXllcv41N+eOqeWutiA1Nw==\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77313339,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":139,\"Records\":\"AAAAOQAAAAAAAAAIAAAAAAAAAHsACQlwbGF5ZXL+NTjnjqnlrrYgNTgAAAA6AAAAAAAAAAcAAAAAAAAAfQAJCXBsYXllcv41OeeOqeWutiA1OQAAADsAAAAAAAAABgAAAAAAAAB/AAkJcGxheWVy/jYw546p5a62IDYwAAAAPAAAAAAAAAAFAAAAAAAAAIEACQlwbGF5ZXL+NjHnjqnlrrYgNjEAAAA9AAAAAAAAAAQAAAAAAAAAgwAJCXBsYXllcv42MueOqeWutiA2MgAAAD4AAAAAAAAACgAAAAAAAACFAAkJcGxheWVy/jYz546p5a62IDYzAAAAPwAAAAAAAAAJAAAAAAAAAIcACQlwbGF5ZXL+NjTnjqnlrrYgNjQAAABAAAAAAAAAAAgAAAAAAAAAigAJCXBsYXllcv42NeeOqeWutiA2NQ==\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77313536,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":156,\"Records\":\"AAAAQQAAAAAAAAAHAAAAAAAAAI0ACQlwbGF5ZXL+NjbnjqnlrrYgNjYAAABCAAAAAAAAAAYAAAAAAAAAjwAJCXBsYXllcv42N+eOqeWutiA2NwAAAEMAAAAAAAAABQAAAAAAAACRAAkJcGxheWVy/jY4546p5a62IDY4AAAARAAAAAAAAAAEAAAAAAAAAJMACQlwbGF5ZXL+NjnnjqnlrrYgNjkAAABFAAAAAAAAAAoAAAAAAAAAlQAJCXBsYXllcv43MOeOqeWutiA3MAAAAEYAAAAAAAAACQAAAAAAAACXAAkJcGxheWVy/jcx546p5a62IDcxAAAARwAAAAAAAAAIAAAAAAAAAJkACQlwbGF5ZXL+NzLnjqnlrrYgNzIAAABIAAAAAAAAAAcAAAAAAAAAmwAJCXBsYXllcv43M+eOqeWutiA3Mw==\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77313733,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":173,\"Records\":\"AAAASQAAAAAAAAAGAAAAAAAAAJ4ACQlwbGF5ZXL+NzTnjqnlrrYgNzQAAABKAAAAAAAAAAUAAAAAAAAAoAAJCXBsYXllcv43NeeOqeWutiA3NQAAAEsAAAAAAAAABAAAAAAAAACiAAkJcGxheWVy/jc2546p5a62IDc2AAAATAAAAAAAAAAKAAAAAAAAAKQACQlwbGF5ZXL+NzfnjqnlrrYgNzcAAABNAAAAAAAAAAkAAAAAAAAApgAJCXBsYXllcv43OOeOqeWutiA3OAAAAE4AAAAAAAAACAAAAAAAAACoAAkJcGxheWVy/jc5546p5a62IDc5AAAATwAAAAAAAAAHAAAAAAAAAKoACQlwbGF5ZXL+ODDnjqnlrrYgODAAAABQAAAAAAAAAAYAAAAAAAAArAAJCXBsYXllcv44MeeOqeWutiA4MQ==\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F773138,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":18,\"Records\":\"AAAAAAAAAAAAAAAJAAAAAAAAAAEACAhwbGF5ZXL+MeeOqeWutiAxAAAAAQAAAAAAAAAIAAAAAAAAAAMACAhwbGF5ZXL+MueOqeWutiAyAAAAAgAAAAAAAAAHAAAAAAAAAAUACAhwbGF5ZXL+M+eOqeWutiAzAAAAAwAAAAAAAAAGAAAAAAAAAAcACAhwbGF5ZXL+NOeOqeWutiA0AAAABAAAAAAAAAAFAAAAAAAAAAkACAhwbGF5ZXL+NeeOqeWutiA1AAAABQAAAAAAAAAEAAAAAAAAAAsACAhwbGF5ZXL+NueOqeWutiA2AAAABgAAAAAAAAAKAAAAAAAAAA0ACAhwbGF5ZXL+N+eOqeWutiA3AAAABwAAAAAAAAAJAAAAAAAAAA8ACAhwbGF5ZXL+OOeOqeWutiA4AAAACAAAAAAAAAAIAAAAAAAAABEACAhwbGF5ZXL+OeeOqeWutiA5\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77313930,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":190,\"Records\":\"AAAAUQAAAAAAAAAFAAAAAAAAAK8ACQlwbGF5ZXL+ODLnjqnlrrYgODIAAABSAAAAAAAAAAQAAAAAAAAAsQAJCXBsYXllcv44M+eOqeWutiA4MwAAAFMAAAAAAAAACgAAAAAAAACzAAkJcGxheWVy/jg0546p5a62IDg0AAAAVAAAAAAAAAAJAAAAAAAAALUACQlwbGF5ZXL+ODXnjqnlrrYgODUAAABVAAAAAAAAAAgAAAAAAAAAtwAJCXBsYXllcv44NueOqeWutiA4NgAAAFYAAAAAAAAABwAAAAAAAAC5AAkJcGxheWVy/jg3546p5a62IDg3AAAAVwAAAAAAAAAGAAAAAAAAALsACQlwbGF5ZXL+ODjnjqnlrrYgODgAAABYAAAAAAAAAAUAAAAAAAAAvQAJCXBsYXllcv44OeeOqeWutiA4OQ==\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77323038,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":208,\"Records\":\"AAAAWQAAAAAAAAAEAAAAAAAAAMAACQlwbGF5ZXL+OTDnjqnlrrYgOTAAAABaAAAAAAAAAAoAAAAAAAAAwgAJCXBsYXllcv45MeeOqeWutiA5MQAAAFsAAAAAAAAACQAAAAAAAADEAAkJcGxheWVy/jky546p5a62IDkyAAAAXAAAAAAAAAAIAAAAAAAAAMYACQlwbGF5ZXL+OTPnjqnlrrYgOTMAAABdAAAAAAAAAAcAAAAAAAAAyAAJCXBsYXllcv45NOeOqeWutiA5NAAAAF4AAAAAAAAABgAAAAAAAADKAAkJcGxheWVy/jk1546p5a62IDk1AAAAXwAAAAAAAAAFAAAAAAAAAMwACQlwbGF5ZXL+OTbnjqnlrrYgOTYAAABgAAAAAAAAAAQAAAAAAAAAzwAJCXBsYXllcv45N+eOqeWutiA5Nw==\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77323235,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":225,\"Records\":\"AAAAYQAAAAAAAAAKAAAAAAAAANIACQlwbGF5ZXL+OTjnjqnlrrYgOTgAAABiAAAAAAAAAAkAAAAAAAAA1AAJCXBsYXllcv45OeeOqeWutiA5OQAAAGMAAAAAAAAACAAAAAAAAADWAAoKcGxheWVy/jEwMOeOqeWutiAxMDAAAABkAAAAAAAAAAcAAAAAAAAA2AAKCnBsYXllcv4xMDHnjqnlrrYgMTAxAAAAZQAAAAAAAAAGAAAAAAAAANoACgpwbGF5ZXL+MTAy546p5a62IDEwMgAAAGYAAAAAAAAABQAAAAAAAADcAAoKcGxheWVy/jEwM+eOqeWutiAxMDMAAABnAAAAAAAAAAQAAAAAAAAA3gAKCnBsYXllcv4xMDTnjqnlrrYgMTA0AAAAaAAAAAAAAAAKAAAAAAAAAOAACgpwbGF5ZXL+MTA1546p5a62IDEwNQ==\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77323432,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":242,\"Records\":\"AAAAaQAAAAAAAAAJAAAAAAAAAOMACgpwbGF5ZXL+MTA2546p5a62IDEwNgAAAGoAAAAAAAAACAAAAAAAAADlAAoKcGxheWVy/jEwN+eOqeWutiAxMDcAAABrAAAAAAAAAAcAAAAAAAAA5wAKCnBsYXllcv4xMDjnjqnlrrYgMTA4AAAAbAAAAAAAAAAGAAAAAAAAAOkACgpwbGF5ZXL+MTA5546p5a62IDEwOQAAAG0AAAAAAAAABQAAAAAAAADrAAoKcGxheWVy/jExMOeOqeWutiAxMTAAAABuAAAAAAAAAAQAAAAAAAAA7QAKCnBsYXllcv4xMTHnjqnlrrYgMTExAAAAbwAAAAAAAAAKAAAAAAAAAO8ACgpwbGF5ZXL+MTEy546p5a62IDExMgAAAHAAAAAAAAAACQAAAAAAAADxAAoKcGxheWVy/jExM+eOqeWutiAxMTM=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77323539,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":259,\"Records\":\"AAAAcQAAAAAAAAAIAAAAAAAAAPQACgpwbGF5ZXL+MTE0546p5a62IDExNAAAAHIAAAAAAAAABwAAAAAAAAD2AAoKcGxheWVy/jExNeeOqeWutiAxMTUAAABzAAAAAAAAAAYAAAAAAAAA+AAKCnBsYXllcv4xMTbnjqnlrrYgMTE2AAAAdAAAAAAAAAAFAAAAAAAAAPoACgpwbGF5ZXL+MTE3546p5a62IDExNwAAAHUAAAAAAAAABAAAAAAAAAD8AAoKcGxheWVy/jExOOeOqeWutiAxMTgAAAB2AAAAAAAAAAoAAAAAAAAA/gAKCnBsYXllcv4xMTnnjqnlrrYgMTE5AAAAdwAAAAAAAAAJAAAAAAAAAQAACgpwbGF5ZXL+MTIw546p5a62IDEyMAAAAHgAAAAAAAAACAAAAAAAAAECAAoKcGxheWVy/jEyMeeOqeWutiAxMjE=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77323737,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":277,\"Records\":\"AAAAeQAAAAAAAAAHAAAAAAAAAQUACgpwbGF5ZXL+MTIy546p5a62IDEyMgAAAHoAAAAAAAAABgAAAAAAAAEHAAoKcGxheWVy/jEyM+eOqeWutiAxMjMAAAB7AAAAAAAAAAUAAAAAAAABCQAKCnBsYXllcv4xMjTnjqnlrrYgMTI0AAAAfAAAAAAAAAAEAAAAAAAAAQsACgpwbGF5ZXL+MTI1546p5a62IDEyNQAAAH0AAAAAAAAACgAAAAAAAAENAAoKcGxheWVy/jEyNueOqeWutiAxMjYAAAB+AAAAAAAAAAkAAAAAAAABDwAKCnBsYXllcv4xMjfnjqnlrrYgMTI3AAAAfwAAAAAAAAAIAAAAAAAAAREACgpwbGF5ZXL+MTI4546p5a62IDEyOAAAAIAAAAAAAAAABwAAAAAAAAEUAAoKcGxheWVy/jEyOeeOqeWutiAxMjk=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77323934,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":294,\"Records\":\"AAAAgQAAAAAAAAAGAAAAAAAAARcACgpwbGF5ZXL+MTMw546p5a62IDEzMAAAAIIAAAAAAAAABQAAAAAAAAEZAAoKcGxheWVy/jEzMeeOqeWutiAxMzEAAACDAAAAAAAAAAQAAAAAAAABGwAKCnBsYXllcv4xMzLnjqnlrrYgMTMyAAAAhAAAAAAAAAAKAAAAAAAAAR0ACgpwbGF5ZXL+MTMz546p5a62IDEzMwAAAIUAAAAAAAAACQAAAAAAAAEfAAoKcGxheWVy/jEzNOeOqeWutiAxMzQAAACGAAAAAAAAAAgAAAAAAAABIQAKCnBsYXllcv4xMzXnjqnlrrYgMTM1AAAAhwAAAAAAAAAHAAAAAAAAASMACgpwbGF5ZXL+MTM2546p5a62IDEzNgAAAIgAAAAAAAAABgAAAAAAAAElAAoKcGxheWVy/jEzN+eOqeWutiAxMzc=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77333131,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":311,\"Records\":\"AAAAiQAAAAAAAAAFAAAAAAAAASgACgpwbGF5ZXL+MTM4546p5a62IDEzOAAAAIoAAAAAAAAABAAAAAAAAAEqAAoKcGxheWVy/jEzOeeOqeWutiAxMzkAAACLAAAAAAAAAAoAAAAAAAABLAAKCnBsYXllcv4xNDDnjqnlrrYgMTQwAAAAjAAAAAAAAAAJAAAAAAAAAS4ACgpwbGF5ZXL+MTQx546p5a62IDE0MQAAAI0AAAAAAAAACAAAAAAAAAEwAAoKcGxheWVy/jE0MueOqeWutiAxNDIAAACOAAAAAAAAAAcAAAAAAAABMgAKCnBsYXllcv4xNDPnjqnlrrYgMTQzAAAAjwAAAAAAAAAGAAAAAAAAATQACgpwbGF5ZXL+MTQ0546p5a62IDE0NAAAAJAAAAAAAAAABQAAAAAAAAE2AAoKcGxheWVy/jE0NeeOqeWutiAxNDU=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77333238,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":328,\"Records\":\"AAAAkQAAAAAAAAAEAAAAAAAAATkACgpwbGF5ZXL+MTQ2546p5a62IDE0NgAAAJIAAAAAAAAACgAAAAAAAAE7AAoKcGxheWVy/jE0N+eOqeWutiAxNDcAAACTAAAAAAAAAAkAAAAAAAABPQAKCnBsYXllcv4xNDjnjqnlrrYgMTQ4AAAAlAAAAAAAAAAIAAAAAAAAAT8ACgpwbGF5ZXL+MTQ5546p5a62IDE0OQAAAJUAAAAAAAAABwAAAAAAAAFBAAoKcGxheWVy/jE1MOeOqeWutiAxNTAAAACWAAAAAAAAAAYAAAAAAAABQwAKCnBsYXllcv4xNTHnjqnlrrYgMTUxAAAAlwAAAAAAAAAFAAAAAAAAAUUACgpwbGF5ZXL+MTUy546p5a62IDE1MgAAAJgAAAAAAAAABAAAAAAAAAFHAAoKcGxheWVy/jE1M+eOqeWutiAxNTM=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77333436,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":346,\"Records\":\"AAAAmQAAAAAAAAAKAAAAAAAAAUoACgpwbGF5ZXL+MTU0546p5a62IDE1NAAAAJoAAAAAAAAACQAAAAAAAAFMAAoKcGxheWVy/jE1NeeOqeWutiAxNTUAAACbAAAAAAAAAAgAAAAAAAABTgAKCnBsYXllcv4xNTbnjqnlrrYgMTU2AAAAnAAAAAAAAAAHAAAAAAAAAVAACgpwbGF5ZXL+MTU3546p5a62IDE1NwAAAJ0AAAAAAAAABgAAAAAAAAFSAAoKcGxheWVy/jE1OOeOqeWutiAxNTgAAACeAAAAAAAAAAUAAAAAAAABVAAKCnBsYXllcv4xNTnnjqnlrrYgMTU5AAAAnwAAAAAAAAAEAAAAAAAAAVYACgpwbGF5ZXL+MTYw546p5a62IDE2MAAAAKAAAAAAAAAACgAAAAAAAAFZAAoKcGxheWVy/jE2MeeOqeWutiAxNjE=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77333633,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":363,\"Records\":\"AAAAoQAAAAAAAAAJAAAAAAAAAVwACgpwbGF5ZXL+MTYy546p5a62IDE2MgAAAKIAAAAAAAAACAAAAAAAAAFeAAoKcGxheWVy/jE2M+eOqeWutiAxNjMAAACjAAAAAAAAAAcAAAAAAAABYAAKCnBsYXllcv4xNjTnjqnlrrYgMTY0AAAApAAAAAAAAAAGAAAAAAAAAWIACgpwbGF5ZXL+MTY1546p5a62IDE2NQAAAKUAAAAAAAAABQAAAAAAAAFkAAoKcGxheWVy/jE2NueOqeWutiAxNjYAAACmAAAAAAAAAAQAAAAAAAABZgAKCnBsYXllcv4xNjfnjqnlrrYgMTY3AAAApwAAAAAAAAAKAAAAAAAAAWgACgpwbGF5ZXL+MTY4546p5a62IDE2OAAAAKgAAAAAAAAACQAAAAAAAAFqAAoKcGxheWVy/jE2OeeOqeWutiAxNjk=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77333830,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":380,\"Records\":\"AAAAqQAAAAAAAAAIAAAAAAAAAW0ACgpwbGF5ZXL+MTcw546p5a62IDE3MAAAAKoAAAAAAAAABwAAAAAAAAFvAAoKcGxheWVy/jE3MeeOqeWutiAxNzEAAACrAAAAAAAAAAYAAAAAAAABcQAKCnBsYXllcv4xNzLnjqnlrrYgMTcyAAAArAAAAAAAAAAFAAAAAAAAAXMACgpwbGF5ZXL+MTcz546p5a62IDE3MwAAAK0AAAAAAAAABAAAAAAAAAF1AAoKcGxheWVy/jE3NOeOqeWutiAxNzQAAACuAAAAAAAAAAoAAAAAAAABdwAKCnBsYXllcv4xNzXnjqnlrrYgMTc1AAAArwAAAAAAAAAJAAAAAAAAAXkACgpwbGF5ZXL+MTc2546p5a62IDE3NgAAALAAAAAAAAAACAAAAAAAAAF7AAoKcGxheWVy/jE3N+eOqeWutiAxNzc=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77333937,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":397,\"Records\":\"AAAAsQAAAAAAAAAHAAAAAAAAAX4ACgpwbGF5ZXL+MTc4546p5a62IDE3OAAAALIAAAAAAAAABgAAAAAAAAGAAAoKcGxheWVy/jE3OeeOqeWutiAxNzkAAACzAAAAAAAAAAUAAAAAAAABggAKCnBsYXllcv4xODDnjqnlrrYgMTgwAAAAtAAAAAAAAAAEAAAAAAAAAYQACgpwbGF5ZXL+MTgx546p5a62IDE4MQAAALUAAAAAAAAACgAAAAAAAAGGAAoKcGxheWVy/jE4MueOqeWutiAxODIAAAC2AAAAAAAAAAkAAAAAAAABiAAKCnBsYXllcv4xODPnjqnlrrYgMTgzAAAAtwAAAAAAAAAIAAAAAAAAAYoACgpwbGF5ZXL+MTg0546p5a62IDE4NAAAALgAAAAAAAAABwAAAAAAAAGMAAoKcGxheWVy/jE4NeeOqeWutiAxODU=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77343135,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":415,\"Records\":\"AAAAuQAAAAAAAAAGAAAAAAAAAY8ACgpwbGF5ZXL+MTg2546p5a62IDE4NgAAALoAAAAAAAAABQAAAAAAAAGRAAoKcGxheWVy/jE4N+eOqeWutiAxODcAAAC7AAAAAAAAAAQAAAAAAAABkwAKCnBsYXllcv4xODjnjqnlrrYgMTg4AAAAvAAAAAAAAAAKAAAAAAAAAZUACgpwbGF5ZXL+MTg5546p5a62IDE4OQAAAL0AAAAAAAAACQAAAAAAAAGXAAoKcGxheWVy/jE5MOeOqeWutiAxOTAAAAC+AAAAAAAAAAgAAAAAAAABmQAKCnBsYXllcv4xOTHnjqnlrrYgMTkxAAAAvwAAAAAAAAAHAAAAAAAAAZsACgpwbGF5ZXL+MTky546p5a62IDE5MgAAAMAAAAAAAAAABgAAAAAAAAGeAAoKcGxheWVy/jE5M+eOqeWutiAxOTM=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77343332,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":432,\"Records\":\"AAAAwQAAAAAAAAAFAAAAAAAAAaEACgpwbGF5ZXL+MTk0546p5a62IDE5NAAAAMIAAAAAAAAABAAAAAAAAAGjAAoKcGxheWVy/jE5NeeOqeWutiAxOTUAAADDAAAAAAAAAAoAAAAAAAABpQAKCnBsYXllcv4xOTbnjqnlrrYgMTk2AAAAxAAAAAAAAAAJAAAAAAAAAacACgpwbGF5ZXL+MTk3546p5a62IDE5NwAAAMUAAAAAAAAACAAAAAAAAAGpAAoKcGxheWVy/jE5OOeOqeWutiAxOTgAAADGAAAAAAAAAAcAAAAAAAABqwAKCnBsYXllcv4xOTnnjqnlrrYgMTk5AAAAxwAAAAAAAAAGAAAAAAAAAa0ACgpwbGF5ZXL+MjAw546p5a62IDIwMAAAAMgAAAAAAAAABQAAAAAAAAGvAAoKcGxheWVy/jIwMeeOqeWutiAyMDE=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77343439,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":449,\"Records\":\"AAAAyQAAAAAAAAAEAAAAAAAAAbIACgpwbGF5ZXL+MjAy546p5a62IDIwMgAAAMoAAAAAAAAACgAAAAAAAAG0AAoKcGxheWVy/jIwM+eOqeWutiAyMDMAAADLAAAAAAAAAAkAAAAAAAABtgAKCnBsYXllcv4yMDTnjqnlrrYgMjA0AAAAzAAAAAAAAAAIAAAAAAAAAbgACgpwbGF5ZXL+MjA1546p5a62IDIwNQAAAM0AAAAAAAAABwAAAAAAAAG6AAoKcGxheWVy/jIwNueOqeWutiAyMDYAAADOAAAAAAAAAAYAAAAAAAABvAAKCnBsYXllcv4yMDfnjqnlrrYgMjA3AAAAzwAAAAAAAAAFAAAAAAAAAb4ACgpwbGF5ZXL+MjA4546p5a62IDIwOAAAANAAAAAAAAAABAAAAAAAAAHAAAoKcGxheWVy/jIwOeeOqeWutiAyMDk=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77343636,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":466,\"Records\":\"AAAA0QAAAAAAAAAKAAAAAAAAAcMACgpwbGF5ZXL+MjEw546p5a62IDIxMAAAANIAAAAAAAAACQAAAAAAAAHFAAoKcGxheWVy/jIxMeeOqeWutiAyMTEAAADTAAAAAAAAAAgAAAAAAAABxwAKCnBsYXllcv4yMTLnjqnlrrYgMjEyAAAA1AAAAAAAAAAHAAAAAAAAAckACgpwbGF5ZXL+MjEz546p5a62IDIxMwAAANUAAAAAAAAABgAAAAAAAAHLAAoKcGxheWVy/jIxNOeOqeWutiAyMTQAAADWAAAAAAAAAAUAAAAAAAABzQAKCnBsYXllcv4yMTXnjqnlrrYgMjE1AAAA1wAAAAAAAAAEAAAAAAAAAc8ACgpwbGF5ZXL+MjE2546p5a62IDIxNgAAANgAAAAAAAAACgAAAAAAAAHRAAoKcGxheWVy/jIxN+eOqeWutiAyMTc=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77343834,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":484,\"Records\":\"AAAA2QAAAAAAAAAJAAAAAAAAAdQACgpwbGF5ZXL+MjE4546p5a62IDIxOAAAANoAAAAAAAAACAAAAAAAAAHWAAoKcGxheWVy/jIxOeeOqeWutiAyMTkAAADbAAAAAAAAAAcAAAAAAAAB2AAKCnBsYXllcv4yMjDnjqnlrrYgMjIwAAAA3AAAAAAAAAAGAAAAAAAAAdoACgpwbGF5ZXL+MjIx546p5a62IDIyMQAAAN0AAAAAAAAABQAAAAAAAAHcAAoKcGxheWVy/jIyMueOqeWutiAyMjIAAADeAAAAAAAAAAQAAAAAAAAB3gAKCnBsYXllcv4yMjPnjqnlrrYgMjIzAAAA3wAAAAAAAAAKAAAAAAAAAeAACgpwbGF5ZXL+MjI0546p5a62IDIyNAAAAOAAAAAAAAAACQAAAAAAAAHjAAoKcGxheWVy/jIyNeeOqeWutiAyMjU=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77353031,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":501,\"Records\":\"AAAA4QAAAAAAAAAIAAAAAAAAAeYACgpwbGF5ZXL+MjI2546p5a62IDIyNgAAAOIAAAAAAAAABwAAAAAAAAHoAAoKcGxheWVy/jIyN+eOqeWutiAyMjcAAADjAAAAAAAAAAYAAAAAAAAB6gAKCnBsYXllcv4yMjjnjqnlrrYgMjI4AAAA5AAAAAAAAAAFAAAAAAAAAewACgpwbGF5ZXL+MjI5546p5a62IDIyOQAAAOUAAAAAAAAABAAAAAAAAAHuAAoKcGxheWVy/jIzMOeOqeWutiAyMzAAAADmAAAAAAAAAAoAAAAAAAAB8AAKCnBsYXllcv4yMzHnjqnlrrYgMjMxAAAA5wAAAAAAAAAJAAAAAAAAAfIACgpwbGF5ZXL+MjMy546p5a62IDIzMgAAAOgAAAAAAAAACAAAAAAAAAH0AAoKcGxheWVy/jIzM+eOqeWutiAyMzM=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77353138,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":518,\"Records\":\"AAAA6QAAAAAAAAAHAAAAAAAAAfcACgpwbGF5ZXL+MjM0546p5a62IDIzNAAAAOoAAAAAAAAABgAAAAAAAAH5AAoKcGxheWVy/jIzNeeOqeWutiAyMzUAAADrAAAAAAAAAAUAAAAAAAAB+wAKCnBsYXllcv4yMzbnjqnlrrYgMjM2AAAA7AAAAAAAAAAEAAAAAAAAAf0ACgpwbGF5ZXL+MjM3546p5a62IDIzNwAAAO0AAAAAAAAACgAAAAAAAAH/AAoKcGxheWVy/jIzOOeOqeWutiAyMzgAAADuAAAAAAAAAAkAAAAAAAACAQAKCnBsYXllcv4yMznnjqnlrrYgMjM5AAAA7wAAAAAAAAAIAAAAAAAAAgMACgpwbGF5ZXL+MjQw546p5a62IDI0MAAAAPAAAAAAAAAABwAAAAAAAAIFAAoKcGxheWVy/jI0MeeOqeWutiAyNDE=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F773532,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":52,\"Records\":\"AAAAEQAAAAAAAAAGAAAAAAAAACUACQlwbGF5ZXL+MTjnjqnlrrYgMTgAAAASAAAAAAAAAAUAAAAAAAAAJwAJCXBsYXllcv4xOeeOqeWutiAxOQAAABMAAAAAAAAABAAAAAAAAAApAAkJcGxheWVy/jIw546p5a62IDIwAAAAFAAAAAAAAAAKAAAAAAAAACsACQlwbGF5ZXL+MjHnjqnlrrYgMjEAAAAVAAAAAAAAAAkAAAAAAAAALQAJCXBsYXllcv4yMueOqeWutiAyMgAAABYAAAAAAAAACAAAAAAAAAAvAAkJcGxheWVy/jIz546p5a62IDIzAAAAFwAAAAAAAAAHAAAAAAAAADEACQlwbGF5ZXL+MjTnjqnlrrYgMjQAAAAYAAAAAAAAAAYAAAAAAAAAMwAJCXBsYXllcv4yNeeOqeWutiAyNQ==\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77353335,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":535,\"Records\":\"AAAA8QAAAAAAAAAGAAAAAAAAAggACgpwbGF5ZXL+MjQy546p5a62IDI0MgAAAPIAAAAAAAAABQAAAAAAAAIKAAoKcGxheWVy/jI0M+eOqeWutiAyNDMAAADzAAAAAAAAAAQAAAAAAAACDAAKCnBsYXllcv4yNDTnjqnlrrYgMjQ0AAAA9AAAAAAAAAAKAAAAAAAAAg4ACgpwbGF5ZXL+MjQ1546p5a62IDI0NQAAAPUAAAAAAAAACQAAAAAAAAIQAAoKcGxheWVy/jI0NueOqeWutiAyNDYAAAD2AAAAAAAAAAgAAAAAAAACEgAKCnBsYXllcv4yNDfnjqnlrrYgMjQ3AAAA9wAAAAAAAAAHAAAAAAAAAhQACgpwbGF5ZXL+MjQ4546p5a62IDI0OAAAAPgAAAAAAAAABgAAAAAAAAIWAAoKcGxheWVy/jI0OeeOqeWutiAyNDk=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77353533,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":553,\"Records\":\"AAAA+QAAAAAAAAAFAAAAAAAAAhkACgpwbGF5ZXL+MjUw546p5a62IDI1MAAAAPoAAAAAAAAABAAAAAAAAAIbAAoKcGxheWVy/jI1MeeOqeWutiAyNTEAAAD7AAAAAAAAAAoAAAAAAAACHQAKCnBsYXllcv4yNTLnjqnlrrYgMjUyAAAA/AAAAAAAAAAJAAAAAAAAAh8ACgpwbGF5ZXL+MjUz546p5a62IDI1MwAAAP0AAAAAAAAACAAAAAAAAAIhAAoKcGxheWVy/jI1NOeOqeWutiAyNTQAAAD+AAAAAAAAAAcAAAAAAAACIwAKCnBsYXllcv4yNTXnjqnlrrYgMjU1AAAA/wAAAAAAAAAGAAAAAAAAAiUACgpwbGF5ZXL+MjU2546p5a62IDI1NgAAAQAAAAAAAAAABQAAAAAAAAIoAAoKcGxheWVy/jI1N+eOqeWutiAyNTc=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77353730,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":570,\"Records\":\"AAABAQAAAAAAAAAEAAAAAAAAAisACgpwbGF5ZXL+MjU4546p5a62IDI1OAAAAQIAAAAAAAAACgAAAAAAAAItAAoKcGxheWVy/jI1OeeOqeWutiAyNTkAAAEDAAAAAAAAAAkAAAAAAAACLwAKCnBsYXllcv4yNjDnjqnlrrYgMjYwAAABBAAAAAAAAAAIAAAAAAAAAjEACgpwbGF5ZXL+MjYx546p5a62IDI2MQAAAQUAAAAAAAAABwAAAAAAAAIzAAoKcGxheWVy/jI2MueOqeWutiAyNjIAAAEGAAAAAAAAAAYAAAAAAAACNQAKCnBsYXllcv4yNjPnjqnlrrYgMjYzAAABBwAAAAAAAAAFAAAAAAAAAjcACgpwbGF5ZXL+MjY0546p5a62IDI2NAAAAQgAAAAAAAAABAAAAAAAAAI5AAoKcGxheWVy/jI2NeeOqeWutiAyNjU=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77353837,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":587,\"Records\":\"AAABCQAAAAAAAAAKAAAAAAAAAjwACgpwbGF5ZXL+MjY2546p5a62IDI2NgAAAQoAAAAAAAAACQAAAAAAAAI+AAoKcGxheWVy/jI2N+eOqeWutiAyNjcAAAELAAAAAAAAAAgAAAAAAAACQAAKCnBsYXllcv4yNjjnjqnlrrYgMjY4AAABDAAAAAAAAAAHAAAAAAAAAkIACgpwbGF5ZXL+MjY5546p5a62IDI2OQAAAQ0AAAAAAAAABgAAAAAAAAJEAAoKcGxheWVy/jI3MOeOqeWutiAyNzAAAAEOAAAAAAAAAAUAAAAAAAACRgAKCnBsYXllcv4yNzHnjqnlrrYgMjcxAAABDwAAAAAAAAAEAAAAAAAAAkgACgpwbGF5ZXL+Mjcy546p5a62IDI3MgAAARAAAAAAAAAACgAAAAAAAAJKAAoKcGxheWVy/jI3M+eOqeWutiAyNzM=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77363034,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":604,\"Records\":\"AAABEQAAAAAAAAAJAAAAAAAAAk0ACgpwbGF5ZXL+Mjc0546p5a62IDI3NAAAARIAAAAAAAAACAAAAAAAAAJPAAoKcGxheWVy/jI3NeeOqeWutiAyNzUAAAETAAAAAAAAAAcAAAAAAAACUQAKCnBsYXllcv4yNzbnjqnlrrYgMjc2AAABFAAAAAAAAAAGAAAAAAAAAlMACgpwbGF5ZXL+Mjc3546p5a62IDI3NwAAARUAAAAAAAAABQAAAAAAAAJVAAoKcGxheWVy/jI3OOeOqeWutiAyNzgAAAEWAAAAAAAAAAQAAAAAAAACVwAKCnBsYXllcv4yNznnjqnlrrYgMjc5AAABFwAAAAAAAAAKAAAAAAAAAlkACgpwbGF5ZXL+Mjgw546p5a62IDI4MAAAARgAAAAAAAAACQAAAAAAAAJbAAoKcGxheWVy/jI4MeeOqeWutiAyODE=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77363232,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":622,\"Records\":\"AAABGQAAAAAAAAAIAAAAAAAAAl4ACgpwbGF5ZXL+Mjgy546p5a62IDI4MgAAARoAAAAAAAAABwAAAAAAAAJgAAoKcGxheWVy/jI4M+eOqeWutiAyODMAAAEbAAAAAAAAAAYAAAAAAAACYgAKCnBsYXllcv4yODTnjqnlrrYgMjg0AAABHAAAAAAAAAAFAAAAAAAAAmQACgpwbGF5ZXL+Mjg1546p5a62IDI4NQAAAR0AAAAAAAAABAAAAAAAAAJmAAoKcGxheWVy/jI4NueOqeWutiAyODYAAAEeAAAAAAAAAAoAAAAAAAACaAAKCnBsYXllcv4yODfnjqnlrrYgMjg3AAABHwAAAAAAAAAJAAAAAAAAAmoACgpwbGF5ZXL+Mjg4546p5a62IDI4OAAAASAAAAAAAAAACAAAAAAAAAJtAAoKcGxheWVy/jI4OeeOqeWutiAyODk=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77363339,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":639,\"Records\":\"AAABIQAAAAAAAAAHAAAAAAAAAnAACgpwbGF5ZXL+Mjkw546p5a62IDI5MAAAASIAAAAAAAAABgAAAAAAAAJyAAoKcGxheWVy/jI5MeeOqeWutiAyOTEAAAEjAAAAAAAAAAUAAAAAAAACdAAKCnBsYXllcv4yOTLnjqnlrrYgMjkyAAABJAAAAAAAAAAEAAAAAAAAAnYACgpwbGF5ZXL+Mjkz546p5a62IDI5MwAAASUAAAAAAAAACgAAAAAAAAJ4AAoKcGxheWVy/jI5NOeOqeWutiAyOTQAAAEmAAAAAAAAAAkAAAAAAAACegAKCnBsYXllcv4yOTXnjqnlrrYgMjk1AAABJwAAAAAAAAAIAAAAAAAAAnwACgpwbGF5ZXL+Mjk2546p5a62IDI5NgAAASgAAAAAAAAABwAAAAAAAAJ+AAoKcGxheWVy/jI5N+eOqeWutiAyOTc=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77363536,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":656,\"Records\":\"AAABKQAAAAAAAAAGAAAAAAAAAoEACgpwbGF5ZXL+Mjk4546p5a62IDI5OAAAASoAAAAAAAAABQAAAAAAAAKDAAoKcGxheWVy/jI5OeeOqeWutiAyOTkAAAErAAAAAAAAAAQAAAAAAAAChQAKCnBsYXllcv4zMDDnjqnlrrYgMzAwAAABLAAAAAAAAAAKAAAAAAAAAocACgpwbGF5ZXL+MzAx546p5a62IDMwMQAAAS0AAAAAAAAACQAAAAAAAAKJAAoKcGxheWVy/jMwMueOqeWutiAzMDIAAAEuAAAAAAAAAAgAAAAAAAACiwAKCnBsYXllcv4zMDPnjqnlrrYgMzAzAAABLwAAAAAAAAAHAAAAAAAAAo0ACgpwbGF5ZXL+MzA0546p5a62IDMwNAAAATAAAAAAAAAABgAAAAAAAAKPAAoKcGxheWVy/jMwNeeOqeWutiAzMDU=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77363733,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":673,\"Records\":\"AAABMQAAAAAAAAAFAAAAAAAAApIACgpwbGF5ZXL+MzA2546p5a62IDMwNgAAATIAAAAAAAAABAAAAAAAAAKUAAoKcGxheWVy/jMwN+eOqeWutiAzMDcAAAEzAAAAAAAAAAoAAAAAAAAClgAKCnBsYXllcv4zMDjnjqnlrrYgMzA4AAABNAAAAAAAAAAJAAAAAAAAApgACgpwbGF5ZXL+MzA5546p5a62IDMwOQAAATUAAAAAAAAACAAAAAAAAAKaAAoKcGxheWVy/jMxMOeOqeWutiAzMTAAAAE2AAAAAAAAAAcAAAAAAAACnAAKCnBsYXllcv4zMTHnjqnlrrYgMzExAAABNwAAAAAAAAAGAAAAAAAAAp4ACgpwbGF5ZXL+MzEy546p5a62IDMxMgAAATgAAAAAAAAABQAAAAAAAAKgAAoKcGxheWVy/jMxM+eOqeWutiAzMTM=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77363931,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":691,\"Records\":\"AAABOQAAAAAAAAAEAAAAAAAAAqMACgpwbGF5ZXL+MzE0546p5a62IDMxNAAAAToAAAAAAAAACgAAAAAAAAKlAAoKcGxheWVy/jMxNeeOqeWutiAzMTUAAAE7AAAAAAAAAAkAAAAAAAACpwAKCnBsYXllcv4zMTbnjqnlrrYgMzE2AAABPAAAAAAAAAAIAAAAAAAAAqkACgpwbGF5ZXL+MzE3546p5a62IDMxNwAAAT0AAAAAAAAABwAAAAAAAAKrAAoKcGxheWVy/jMxOOeOqeWutiAzMTgAAAE+AAAAAAAAAAYAAAAAAAACrQAKCnBsYXllcv4zMTnnjqnlrrYgMzE5AAABPwAAAAAAAAAFAAAAAAAAAq8ACgpwbGF5ZXL+MzIw546p5a62IDMyMAAAAUAAAAAAAAAABAAAAAAAAAKyAAoKcGxheWVy/jMyMeeOqeWutiAzMjE=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F773730,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":70,\"Records\":\"AAAAGQAAAAAAAAAFAAAAAAAAADYACQlwbGF5ZXL+MjbnjqnlrrYgMjYAAAAaAAAAAAAAAAQAAAAAAAAAOAAJCXBsYXllcv4yN+eOqeWutiAyNwAAABsAAAAAAAAACgAAAAAAAAA6AAkJcGxheWVy/jI4546p5a62IDI4AAAAHAAAAAAAAAAJAAAAAAAAADwACQlwbGF5ZXL+MjnnjqnlrrYgMjkAAAAdAAAAAAAAAAgAAAAAAAAAPgAJCXBsYXllcv4zMOeOqeWutiAzMAAAAB4AAAAAAAAABwAAAAAAAABAAAkJcGxheWVy/jMx546p5a62IDMxAAAAHwAAAAAAAAAGAAAAAAAAAEIACQlwbGF5ZXL+MzLnjqnlrrYgMzIAAAAgAAAAAAAAAAUAAAAAAAAARQAJCXBsYXllcv4zM+eOqeWutiAzMw==\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77373038,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":708,\"Records\":\"AAABQQAAAAAAAAAKAAAAAAAAArUACgpwbGF5ZXL+MzIy546p5a62IDMyMgAAAUIAAAAAAAAACQAAAAAAAAK3AAoKcGxheWVy/jMyM+eOqeWutiAzMjMAAAFDAAAAAAAAAAgAAAAAAAACuQAKCnBsYXllcv4zMjTnjqnlrrYgMzI0AAABRAAAAAAAAAAHAAAAAAAAArsACgpwbGF5ZXL+MzI1546p5a62IDMyNQAAAUUAAAAAAAAABgAAAAAAAAK9AAoKcGxheWVy/jMyNueOqeWutiAzMjYAAAFGAAAAAAAAAAUAAAAAAAACvwAKCnBsYXllcv4zMjfnjqnlrrYgMzI3AAABRwAAAAAAAAAEAAAAAAAAAsEACgpwbGF5ZXL+MzI4546p5a62IDMyOAAAAUgAAAAAAAAACgAAAAAAAALDAAoKcGxheWVy/jMyOeeOqeWutiAzMjk=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77373235,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":725,\"Records\":\"AAABSQAAAAAAAAAJAAAAAAAAAsYACgpwbGF5ZXL+MzMw546p5a62IDMzMAAAAUoAAAAAAAAACAAAAAAAAALIAAoKcGxheWVy/jMzMeeOqeWutiAzMzEAAAFLAAAAAAAAAAcAAAAAAAACygAKCnBsYXllcv4zMzLnjqnlrrYgMzMyAAABTAAAAAAAAAAGAAAAAAAAAswACgpwbGF5ZXL+MzMz546p5a62IDMzMwAAAU0AAAAAAAAABQAAAAAAAALOAAoKcGxheWVy/jMzNOeOqeWutiAzMzQAAAFOAAAAAAAAAAQAAAAAAAAC0AAKCnBsYXllcv4zMzXnjqnlrrYgMzM1AAABTwAAAAAAAAAKAAAAAAAAAtIACgpwbGF5ZXL+MzM2546p5a62IDMzNgAAAVAAAAAAAAAACQAAAAAAAALUAAoKcGxheWVy/jMzN+eOqeWutiAzMzc=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77373432,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":742,\"Records\":\"AAABUQAAAAAAAAAIAAAAAAAAAtcACgpwbGF5ZXL+MzM4546p5a62IDMzOAAAAVIAAAAAAAAABwAAAAAAAALZAAoKcGxheWVy/jMzOeeOqeWutiAzMzkAAAFTAAAAAAAAAAYAAAAAAAAC2wAKCnBsYXllcv4zNDDnjqnlrrYgMzQwAAABVAAAAAAAAAAFAAAAAAAAAt0ACgpwbGF5ZXL+MzQx546p5a62IDM0MQAAAVUAAAAAAAAABAAAAAAAAALfAAoKcGxheWVy/jM0MueOqeWutiAzNDIAAAFWAAAAAAAAAAoAAAAAAAAC4QAKCnBsYXllcv4zNDPnjqnlrrYgMzQzAAABVwAAAAAAAAAJAAAAAAAAAuMACgpwbGF5ZXL+MzQ0546p5a62IDM0NAAAAVgAAAAAAAAACAAAAAAAAALlAAoKcGxheWVy/jM0NeeOqeWutiAzNDU=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77373630,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":760,\"Records\":\"AAABWQAAAAAAAAAHAAAAAAAAAugACgpwbGF5ZXL+MzQ2546p5a62IDM0NgAAAVoAAAAAAAAABgAAAAAAAALqAAoKcGxheWVy/jM0N+eOqeWutiAzNDcAAAFbAAAAAAAAAAUAAAAAAAAC7AAKCnBsYXllcv4zNDjnjqnlrrYgMzQ4AAABXAAAAAAAAAAEAAAAAAAAAu4ACgpwbGF5ZXL+MzQ5546p5a62IDM0OQAAAV0AAAAAAAAACgAAAAAAAALwAAoKcGxheWVy/jM1MOeOqeWutiAzNTAAAAFeAAAAAAAAAAkAAAAAAAAC8gAKCnBsYXllcv4zNTHnjqnlrrYgMzUxAAABXwAAAAAAAAAIAAAAAAAAAvQACgpwbGF5ZXL+MzUy546p5a62IDM1MgAAAWAAAAAAAAAABwAAAAAAAAL3AAoKcGxheWVy/jM1M+eOqeWutiAzNTM=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77373737,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":777,\"Records\":\"AAABYQAAAAAAAAAGAAAAAAAAAvoACgpwbGF5ZXL+MzU0546p5a62IDM1NAAAAWIAAAAAAAAABQAAAAAAAAL8AAoKcGxheWVy/jM1NeeOqeWutiAzNTUAAAFjAAAAAAAAAAQAAAAAAAAC/gAKCnBsYXllcv4zNTbnjqnlrrYgMzU2AAABZAAAAAAAAAAKAAAAAAAAAwAACgpwbGF5ZXL+MzU3546p5a62IDM1NwAAAWUAAAAAAAAACQAAAAAAAAMCAAoKcGxheWVy/jM1OOeOqeWutiAzNTgAAAFmAAAAAAAAAAgAAAAAAAADBAAKCnBsYXllcv4zNTnnjqnlrrYgMzU5AAABZwAAAAAAAAAHAAAAAAAAAwYACgpwbGF5ZXL+MzYw546p5a62IDM2MAAAAWgAAAAAAAAABgAAAAAAAAMIAAoKcGxheWVy/jM2MeeOqeWutiAzNjE=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77373934,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":794,\"Records\":\"AAABaQAAAAAAAAAFAAAAAAAAAwsACgpwbGF5ZXL+MzYy546p5a62IDM2MgAAAWoAAAAAAAAABAAAAAAAAAMNAAoKcGxheWVy/jM2M+eOqeWutiAzNjMAAAFrAAAAAAAAAAoAAAAAAAADDwAKCnBsYXllcv4zNjTnjqnlrrYgMzY0AAABbAAAAAAAAAAJAAAAAAAAAxEACgpwbGF5ZXL+MzY1546p5a62IDM2NQAAAW0AAAAAAAAACAAAAAAAAAMTAAoKcGxheWVy/jM2NueOqeWutiAzNjYAAAFuAAAAAAAAAAcAAAAAAAADFQAKCnBsYXllcv4zNjfnjqnlrrYgMzY3AAABbwAAAAAAAAAGAAAAAAAAAxcACgpwbGF5ZXL+MzY4546p5a62IDM2OAAAAXAAAAAAAAAABQAAAAAAAAMZAAoKcGxheWVy/jM2OeeOqeWutiAzNjk=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77383131,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":811,\"Records\":\"AAABcQAAAAAAAAAEAAAAAAAAAxwACgpwbGF5ZXL+Mzcw546p5a62IDM3MAAAAXIAAAAAAAAACgAAAAAAAAMeAAoKcGxheWVy/jM3MeeOqeWutiAzNzEAAAFzAAAAAAAAAAkAAAAAAAADIAAKCnBsYXllcv4zNzLnjqnlrrYgMzcyAAABdAAAAAAAAAAIAAAAAAAAAyIACgpwbGF5ZXL+Mzcz546p5a62IDM3MwAAAXUAAAAAAAAABwAAAAAAAAMkAAoKcGxheWVy/jM3NOeOqeWutiAzNzQAAAF2AAAAAAAAAAYAAAAAAAADJgAKCnBsYXllcv4zNzXnjqnlrrYgMzc1AAABdwAAAAAAAAAFAAAAAAAAAygACgpwbGF5ZXL+Mzc2546p5a62IDM3NgAAAXgAAAAAAAAABAAAAAAAAAMqAAoKcGxheWVy/jM3N+eOqeWutiAzNzc=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77383239,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":829,\"Records\":\"AAABeQAAAAAAAAAKAAAAAAAAAy0ACgpwbGF5ZXL+Mzc4546p5a62IDM3OAAAAXoAAAAAAAAACQAAAAAAAAMvAAoKcGxheWVy/jM3OeeOqeWutiAzNzkAAAF7AAAAAAAAAAgAAAAAAAADMQAKCnBsYXllcv4zODDnjqnlrrYgMzgwAAABfAAAAAAAAAAHAAAAAAAAAzMACgpwbGF5ZXL+Mzgx546p5a62IDM4MQAAAX0AAAAAAAAABgAAAAAAAAM1AAoKcGxheWVy/jM4MueOqeWutiAzODIAAAF+AAAAAAAAAAUAAAAAAAADNwAKCnBsYXllcv4zODPnjqnlrrYgMzgzAAABfwAAAAAAAAAEAAAAAAAAAzkACgpwbGF5ZXL+Mzg0546p5a62IDM4NAAAAYAAAAAAAAAACgAAAAAAAAM8AAoKcGxheWVy/jM4NeeOqeWutiAzODU=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77383436,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":846,\"Records\":\"AAABgQAAAAAAAAAJAAAAAAAAAz8ACgpwbGF5ZXL+Mzg2546p5a62IDM4NgAAAYIAAAAAAAAACAAAAAAAAANBAAoKcGxheWVy/jM4N+eOqeWutiAzODcAAAGDAAAAAAAAAAcAAAAAAAADQwAKCnBsYXllcv4zODjnjqnlrrYgMzg4AAABhAAAAAAAAAAGAAAAAAAAA0UACgpwbGF5ZXL+Mzg5546p5a62IDM4OQAAAYUAAAAAAAAABQAAAAAAAANHAAoKcGxheWVy/jM5MOeOqeWutiAzOTAAAAGGAAAAAAAAAAQAAAAAAAADSQAKCnBsYXllcv4zOTHnjqnlrrYgMzkxAAABhwAAAAAAAAAKAAAAAAAAA0sACgpwbGF5ZXL+Mzky546p5a62IDM5MgAAAYgAAAAAAAAACQAAAAAAAANNAAoKcGxheWVy/jM5M+eOqeWutiAzOTM=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77383632,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":862,\"Records\":\"AAAACQAAAAAAAAAHAAAAAAAAABQACQlwbGF5ZXL+MTDnjqnlrrYgMTAAAAAKAAAAAAAAAAYAAAAAAAAAFgAJCXBsYXllcv4xMeeOqeWutiAxMQAAAAsAAAAAAAAABQAAAAAAAAAYAAkJcGxheWVy/jEy546p5a62IDEyAAAADAAAAAAAAAAEAAAAAAAAABoACQlwbGF5ZXL+MTPnjqnlrrYgMTMAAAANAAAAAAAAAAoAAAAAAAAAHAAJCXBsYXllcv4xNOeOqeWutiAxNAAAAA4AAAAAAAAACQAAAAAAAAAeAAkJcGxheWVy/jE1546p5a62IDE1AAAADwAAAAAAAAAIAAAAAAAAACAACQlwbGF5ZXL+MTbnjqnlrrYgMTY=\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F77383633,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":863,\"Records\":\"AAABiQAAAAAAAAAIAAAAAAAAA1AACgpwbGF5ZXL+Mzk0546p5a62IDM5NAAAAYoAAAAAAAAABwAAAAAAAANSAAoKcGxheWVy/jM5NeeOqeWutiAzOTUAAAGLAAAAAAAAAAYAAAAAAAADVAAKCnBsYXllcv4zOTbnjqnlrrYgMzk2AAABjAAAAAAAAAAFAAAAAAAAA1YACgpwbGF5ZXL+Mzk3546p5a62IDM5NwAAAY0AAAAAAAAABAAAAAAAAANYAAoKcGxheWVy/jM5OOeOqeWutiAzOTgAAAGOAAAAAAAAAAoAAAAAAAADWgAKCnBsYXllcv4zOTnnjqnlrrYgMzk5AAABjwAAAAAAAAAJAAAAAAAAA1wACgpwbGF5ZXL+NDAw546p5a62IDQwMAAAABAAAAAAAAAAAAAAAAAAAAAAAAAA\"}',0x6C6576656C3A312F31),
(0x6C6576656C3A312F312F773837,0,0,1,1,'{\"Group\":\"level:1/1\",\"Written\":87,\"Records\":\"AAAAIQAAAAAAAAAEAAAAAAAAAEgACQlwbGF5ZXL+MzTnjqnlrrYgMzQAAAAiAAAAAAAAAAoAAAAAAAAASgAJCXBsYXllcv4zNeeOqeWutiAzNQAAACMAAAAAAAAACQAAAAAAAABMAAkJcGxheWVy/jM2546p5a62IDM2AAAAJAAAAAAAAAAIAAAAAAAAAE4ACQlwbGF5ZXL+MzfnjqnlrrYgMzcAAAAlAAAAAAAAAAcAAAAAAAAAUAAJCXBsYXllcv4zOOeOqeWutiAzOAAAACYAAAAAAAAABgAAAAAAAABSAAkJcGxheWVy/jM5546p5a62IDM5AAAAJwAAAAAAAAAFAAAAAAAAAFQACQlwbGF5ZXL+NDDnjqnlrrYgNDAAAAAoAAAAAAAAAAQAAAAAAAAAVgAJCXBsYXllcv40MeeOqeWutiA0MQ==\"}',0x6C6576656C3A312F31),
(0x6C6576656C3AE4B896E7958C2F312F773133,0,0,1,1,'{\"Group\":\"level:世界/1\",\"Written\":13,\"Records\":\"AAAAAAAAAAAAAAAJAAAAAAAAAAEACAhwbGF5ZXL+MeeOqeWutiAxAAAAAQAAAAAAAAAIAAAAAAAAAAMACAhwbGF5ZXL+MueOqeWutiAyAAAAAwAAAAAAAAAGAAAAAAAAAAcACAhwbGF5ZXL+NOeOqeWutiA0\"}',0x6C6576656C3AE4B896E7958C2F31),
(0x6C6576656C3AE4B896E7958C2F312F773134,0,0,1,1,'{\"Group\":\"level:世界/1\",\"Written\":14,\"Records\":\"AAAAAgAAAAAAAAAAAAAAAAAAAAAAAAA=\"}',0x6C6576656C3AE4B896E7958C2F31);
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
INSERT INTO `compat_troupe_leaderboard_receipts` VALUES
(0x6C6576656C3A312F77313336,0,0,1,1,'{\"Group\":\"level:1\",\"Written\":136,\"Time\":\"2027-01-01T08:51:10.436353701Z\",\"Receipts\":\"4TKQ5IE5cVAqxCmPihIdyw5TOd3H1HatVsvG/HNn1rGarjIxPH0qPcnPgbToVnoj4PTtpbzWg0ny9lkxh4ghn6SiYmYY2DL8o2FaqPOvY+Wk+QAvEC/IFxjtEmp7HiH7SIDsihBX8BGtP83XuvMoGHabYFegj1Z0XptbBSDppm5X1zN9/IWNCismzLxlyMDWH6ojK6YMQ9ZND2+MhufDnjgtP9pl0V2Odb8VV5p63zJyAyQ3wQMCO0vCMpxgBETVJf93gVheTSWIdCrcJo8UPEdQbOQk7B0P7/ZhFk8vcUV6pHyQz3VeBDdzibqLOudoALJ3jqq5zriwnzDt4a7fNw==\"}',0x6C6576656C3A31),
(0x6C6576656C3A312F77323035,0,0,1,1,'{\"Group\":\"level:1\",\"Written\":205,\"Time\":\"2027-01-01T08:51:10.758941057Z\",\"Receipts\":\"LUHi9VU2KRIRYGHIFbzJlm1bnhqgpG4vuvBJPFn/R8TzKzsp4IKARDEhRFlAnwv1HnnbZ+npH1lJA4y+fVigtJS44Rf2clfRRfL9y2axGMwN4FHcdcIlnETPtMgWamBAI9RqcWCk9f7YC0kpu0WOayLgAyBz/0ueZoduKMD7f14nSbuGkfKcPvcUFEytUIcUwCQumR13uxOcgC4hQulPonBGV2sBMbgujs56XYv4BbL19sXkgm+aR94E5FdkNcZ8Ydm4namU+O/9RBNLIxBS0AquHr1nn+wVfdXZFjf5tX9xhBo0MaGRzrV2PeNyGKIDk87PCsDhlnhjYNfvcF46+A==\"}',0x6C6576656C3A31),
(0x6C6576656C3A312F77323734,0,0,1,1,'{\"Group\":\"level:1\",\"Written\":274,\"Time\":\"2027-01-01T08:51:11.352855357Z\",\"Receipts\":\"bq0aeHqzrTJI7MH8lgn7oNl+AXTRpJ98dyYsG5xxWVYt8n4oYX+5kfgP5rFMavz+hrbnxJYmRtXBpqIWcK2ZzR4jDHJPGy78L6kIi0WK4Lwu4Z9vYJoBNQG+D7nFyplDuFdV3Kljkev8k7LMioI6zMCCNkJJogZgvhC8Gh5LTexp25FmdBLNY3SthkRtVHMHUN1Z5Z1WEE3DjMqkNWMYDg2UcvbgodiOZzDiPXlB2OftM4psrXDC6V9R6uiGYIhQ3SCdI5Ie3eXSI3lNx4H29QA889pm/2RnKOnNP0U8ubY7Es9ajiQzsuofxvNl0Og7NKnS9UPhWacr8dLZCs4Lwg==\"}',0x6C6576656C3A31),
(0x6C6576656C3A312F77333433,0,0,1,1,'{\"Group\":\"level:1\",\"Written\":343,\"Time\":\"2027-01-01T08:51:12.087853786Z\",\"Receipts\":\"aRT0Mjpv/r0NHPsvjzZDHaFCLiSXuFrkPc17Pq0BucTT00rsbktX7q1cFH0czbsRep6N9TTEaBwU2hKF61ZvkrTCHwCkrR/gwOepIoM1slZdbGTw8u6Zj6s7bhEaGzrOWoDxUVbCcaP23M2rL/ypzAfJavAzpNE0gpZQlF8YQQW5hItdG9Wuc4VhA2ozj5xwM547IN1DpRY25c+IzSRvI5XScYXZEfSxw3tPHffGs6BG1shOuecOHd6ymk3gDiyg5lkNapAEp9V4GTVtIj+l4ZMeiOVhJwbwKDAgK2ZPNy+A3OA3qJYzlkAvCBvu5IkHuNIiyilZTq8gecDm+cjNsQ==\"}',0x6C6576656C3A31),
(0x6C6576656C3A312F77343132,0,0,1,1,'{\"Group\":\"level:1\",\"Written\":412,\"Time\":\"2027-01-01T08:51:13.232614655Z\",\"Receipts\":\"wH2ZxMoKV4buvtwFAF4ZvZPwai7HcdYDimwnC+eZwaD7cJViPSOj6fbrp3SJ9w7TWXg/S3LTvxTZZ0T3Esfnw1FcPH3XImzsd8+vnxQaH8FeQFKGjEv7cwqYEG7M9JDur8aILlZxOMmvl4Heokvb3UoaKC20mqgg6YPDIabsfE1lhldWKZx/pH4afJWtLndGfgYBHmfTV/gzWF3CI13VgmVNJMBPCdZgHP8MQCEeWjpHTyEjckRr5vRLbjSy2hnwDzz5ZBqBMYMpMyvMDGASAYV8QMcYI286MDrH3OALgS0/u02T6/d0Cs5LS/80E1HqumyS77u1LaqaT5N8lIZoug==\"}',0x6C6576656C3A31),
(0x6C6576656C3A312F77343831,0,0,1,1,'{\"Group\":\"level:1\",\"Written\":481,\"Time\":\"2027-01-01T08:51:13.684327094Z\",\"Receipts\":\"aX2+Czb8y+LxuMDoTWaQ4uXFkBjmBPACzxbHoALX5D+8cyp9JRUwTflY44vQZvTsKxDJ8ALECLSX3YSyyz55ts20PynBW6vDXe+TauMDK6bVBZPylax6BDle+Le/D1tMPK3moHxHmSElmWCmaTKpy9lH+k3a26c2QgBTL+oylbNXZ1LmeG5uwqFmOWZVg8uNjC7fomeUIMPhidK8jt2cPLebWfuR+7/50HNPq2F5x1vpww1utRRHmdJyYFcV94xJWtcic/UdfOh7tSW8Zm9pSysbYLQx/7ynRqGZAeQz4307ZnqofmwS9NALcrhT+/YJf+Oy3yDvhka3Hb1CMMF2TA==\"}',0x6C6576656C3A31),
(0x6C6576656C3A312F77353530,0,0,1,1,'{\"Group\":\"level:1\",\"Written\":550,\"Time\":\"2027-01-01T08:51:14.118547353Z\",\"Receipts\":\"px3YzNTuSitWKmPArMMllUxVSIiNoUM+aGAFq6OXEX0nLJnDj08mNn2R7oXb3SkVEcHlVyiH/9DWclia5qB+VHYSqWTerzyxOVHD842SpXe9acLQdSS4G9qKIuxga0+IkmfNLX8y824tHJfxJyT/pvt282NXiojmmJcSN1l4vUsLYfO25W09WE57dcr5cKsbBvbXFE1Fe6SRTMuRHWrfoBfQki25k8tF5FYwA4QGVzw88hI313qBYWCUIsUS1zdfG/Wkt1MMkEaPypfNW/LhAK0BIVYf5oYlY4pSnU5MgOQeBQIGEGAZ4G94c8VCyYgywtwP40ZNG/5mMJZ+XiEI9g==\"}',0x6C6576656C3A31),
(0x6C6576656C3A312F77363139,0,0,1,1,'{\"Group\":\"level:1\",\"Written\":619,\"Time\":\"2027-01-01T08:51:14.529261277Z\",\"Receipts\":\"viyfNmeJf69xyf9vBxefPRBwGSbMJuNtrMfzp4X5tUOuvaJYd7KUTlD1v24wGbgPW2V2b71DJ+mebxPx403z8tXTNMvEJF9EVGBTsxb5TFxnxMfN+JpcykqgUiDphcnNMASxwlfXL5QBwkSCq8SkCqF+T9Ud6GdBXTs2E+DKiu6K1rAEpHTF2b3yXv8isRsYKfxVkbVTjcSyBJz/wRb/q1wvu/7yBUa4lbtXEBLdUJACg38HWdRq0dAex8HEwSblNP5TwlJF7ZwYOy+9ItRHmeBi2s2D5nqTuH18+NpyxZ9y8unu2Hx0vYYHX+7PrmNsftkVEe7jPWer3S0DfxRCgw==\"}',0x6C6576656C3A31),
(0x6C6576656C3A312F773637,0,0,1,1,'{\"Group\":\"level:1\",\"Written\":67,\"Time\":\"2027-01-01T08:51:08.485589848Z\",\"Receipts\":\"rF7jsBUrBkFtKAl0zNNSlfixiNShvoOCiQLqHt2H5sj1TlGJ27jGfl6Cc2onhHcyXEeT1ojk6VSR99MxQ4Q8Y/7bI7qJwnOBLSk1jWUmBBpbs2/M8t+TXEa56JcoiA34yhnUiLhLlP7R8jEH/JtZWjaNn/XVeG44ZILQXjdhL6gGj+V8m4AtnGTI1x9rT+tHtfCBiLRQ0L9LqS8pAk75gT3kUxk8wDPDKWkn8c+os28Z9HbrsEFQ6sWsAUoviiS9gwJLjAtsBC9YtX/nhyuPW/7KdOLJCzL4iHLJhluiZMqdhtCeaVc8G8yvd6U4BNvGk4BDz9aYQMxNOjQBhh3nCw==\"}',0x6C6576656C3A31),
(0x6C6576656C3A312F77363838,0,0,1,1,'{\"Group\":\"level:1\",\"Written\":688,\"Time\":\"2027-01-01T08:51:14.894111478Z\",\"Receipts\":\"T37GUCEZuBERXlkhWf8gYRGozQEJVIClEWH/uhjnaoL88iErpgEODqGYCu9ETBvIis0n4mHxLtUi+AH9cc+FndqNh6XoHdCzjmRMuAFSJmHbUT6ZGvoEoSH1e0UFEOXo84FFNM2I1jlIyt38OJ/v2UQFEMgdrVO8X2vZBG4JvMRc3dBlxkm4tRsL+80KKjA+WA7HwG2Qs+1NImLELnEk2iS6j6kolVTv2u5LVLHTqu89MH2RBVpHfK4hB+H575yO+apmlWKk6bcruwFAeJwODK/m5mVfpk2Tw6w7wibEepXDA/61j2rBLniNu3CJGUOipYYIkWFRqj4qUWKMbrrlug==\"}',0x6C6576656C3A31),
(0x6C6576656C3A312F77373537,0,0,1,1,'{\"Group\":\"level:1\",\"Written\":757,\"Time\":\"2027-01-01T08:51:15.185245934Z\",\"Receipts\":\"tU2U4CgYHCByI6eJSW/2LMUArZeTi2qouRLZLWCDkz7qE36/urSwywg+AN4PfD5/36L4izPEZMn6sGXnZdMCsTbUm31tBJwgdC0OA3u5KsWa7e6tUPBnHWm6lo8RChAionsZeb3zlerE+9JRmUdqZgdvcDxPhxytBjrqZ7gbVytyYmlbD8Fb5fvhxnArxqHcq5iRO5N72kwfctYqGbcBSUYcwzAgXUfYXLSiU+UTR7WtcffAzZBWbpsT6gREUUDF+lgXTEteMB4zdFF57AukI1uf/bCXFoNZWP5IdhFs4cO06IJMFbDoK0FJQZ1IILC++vMP8RkFsGDefRVNDERBXQ==\"}',0x6C6576656C3A31),
(0x6C6576656C3A312F77383236,0,0,1,1,'{\"Group\":\"level:1\",\"Written\":826,\"Time\":\"2027-01-01T08:51:15.432341528Z\",\"Receipts\":\"5wzJK6j3oEuf7NRIiWzq1C4SLMVGh5gydM5ctv/32EArjTDT5d4wa9FycIIxqsluqPm2K5kvfto3OVTDf4IDIptapSiHIrQ8/0aimrYtEfLKmBQ4hH5PfaSi68e1TWDkEHwselz1NH2Sh+vLrXauV12+1dyK0FR4ohsl2Bsl2mQgCFZjfjFjYP0M/R1Z70tt80V2KEZlJa5hPQlzdqWkpd3jdr2soZ9/ajv9InBfxcZY4zQhHQWnxNnXlJ8A6u/ibZsa1HdJqatUbR3A7UMSyn7r0GZG39gvjpiBklq+9geYLfvASJg+14TvUShplHqplx2Al30oMkwtcPkHV1jcRQ==\"}',0x6C6576656C3A31),
(0x6C6576656C3AE4B896E7958C2F7739,0,0,1,1,'{\"Group\":\"level:世界\",\"Written\":9,\"Time\":\"2027-01-01T08:51:43.055203715Z\",\"Receipts\":\"rF7jsBUrBkFtKAl0zNNSlfixiNShvoOCiQLqHt2H5sg=\"}',0x6C6576656C3AE4B896E7958C);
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
(0x3030306436333162356430383361373264386432316136302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3030616332326637653633396235616464666362666435302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3030636134626439386631613430313630656233373464622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3031333032633533386436366162323761363039633266332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3031653735343132336466646135326539653663613361612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3032633264306265633764323037656231356234633032642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3033303230623964316464653365663265366636323838382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3033663838643539356130323138386664613964393935632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3037633163623432306333663731363137653131383037362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3038636430613466656330643664333832646135623138312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3038656561633130306264383766326334613839633063332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3039316565326663326265376630373336383931363133322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3039363231643430376131643433643630333234373365632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3061663938393939653164646238663035346566613135662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3062366237306638633765383632623364316564326361622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3063303563306439373761666539373231363762313934362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3063363461613063363239653938656239386363613435352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3064613166616233316263313934303931336235663331342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3065366566616664613561663362623262393930373166392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3065393037636137336537313336363266303562376261622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3065396264356633346464643637303633366565303361662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3065396264356633346464643637303633366565303361662F6C6576656C3AE4B896E7958C2F31,0,0,1,1,'{\"Board\":\"level:世界\",\"Season\":1}'),
(0x3066303863326133386632336534306164356635353630342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3066623565366666646265643332303666646436326461362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3130366633643936633833373932363966376436343832342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3130386665376630623338303732326130653265373433302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3130663439613438386634313334623031656632333738302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3131396164343661353466353632346363343133616634622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3131613137643231353938653038623735306165323133392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3132626639313031646332646635323231353335656630362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3133373935393762663530393639356161353864343964642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3133613739333332333864616364343461313162616165302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3133626264326236326235393165613562656438313361642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3133646532326165633639666362316562393237643330642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3134356666366136306431653761383966646463336235302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3135303234653239393263393865366532373431376632352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3135633332353632316362383663626336313161323637652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3135636436383434653536363530383362333766663532342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3135656336376136623863643634326232646162663863662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3136396234613739393035316365323965393134393030322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3137333433353764653730666532323234643937623463352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3138393139383633303636613636666330383333313637612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3139356165623636663235316133633337623464613638622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3139623634623965366234653730616364313832376262632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3161306239663462666264333262383734363164333833362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3162633966386433316661613862303435323836363331342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3164303235623533343066363562303263363437656639652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3164313237336539656361643962373732383938383437382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3164373836636164356138316333376639303339343465302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3165363037616434386534663838373132316634646638622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3166353633616235366538306237656130323737656662392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3166666235323736393261616339656263366632623331632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3230343163666164303937373162626237383664343632382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3230653866313032623438386532366239393336343837382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3233346665326638646332616465626534616532386166622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3233633931656339663630333736633834373536376135312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3233643638633362346134666461363238663639356237392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3234306665383930656235643561393739643863643564312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3234636165653064316532376533616565613839656131342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3235393366356233613266306135326530326466653834622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3235613262616663313037383735356165653435333462392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3236326638613431623334306464356436383732303262342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3237646138323865613534373163653665303031363461302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3239326565663639353136613261353664366663393166332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3261343363383838353566646233323035633462303133342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3263386662383661643333323137346439653433626462392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3263643930343465646465663364316534666132306331302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3264363932626661343430306237356462316131633432632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3264373130313363346237366637303834303235363938642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3264633432383134303238356361326531353164333930372F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3265316631323735306638643732303463666263616333312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3265343365303335336131343537323166373566316535362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3265613230393038383837306464316162393737666130652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3266313364303636316539333064623464396561623536382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3266353935626133613666656662633338313339663839382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3266393439666663316139303166326532356632653565382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3330366339303035656162376139633231326431623338392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3330646130303963616333343831666133633562323532632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3331356463383639383535636531306462393634313235622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3332326565366163303734663266313834313565313836652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3333356563353633396230616633653130623032363464312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3334346363366566386563343462356266336662663235342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3334393238306532323938313161326262386232306334632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3334646430343835313165646237373633393031396530622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3334653731333133623461366563613437643831336461612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3336363262616433633139393133323863336234383566632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3336636561643962383562633264376661633936653261342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3337373338346133376539646634383038346439653239662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3338323835303864356366363339346632646364616364662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3339373836653361383361323865356431396333353832362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3339636331646564613063383336653162373962663065382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3361623864313135663361343132323638666635393737332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3361626661663161306563633034616633333834313631332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3361666336386235653865656465353565333163363563362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3362303839383238613638663163383336363163343461362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3362343065633236346265366130373464343934343932612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3364336437663330613564663565356263306561323232622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3364336561633138383532386438313135343361643163362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3366323236303033336432663237343138303666303438612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3366323737363439326438626332303236653030666530662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3366613739376661373962323435653861626664303463302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3430313732653963306465343835396263363735313463652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3431316132363266396264343839306638633431333530312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3431353336323733316234363230396564396563393137362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3431396134653937613566653136626466666364633739612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3431643035623438356166363232396339626532376534362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3432373461393230323932343265363639663935643039652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3433653438643332663264653036343937613437323031342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3434336166613266386332356565353634306330653866352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3435383437643461616664666164393736343431633738352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3437353537633362333432396266363631333765613861382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3437636663613734343963383339316135653533343665662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3439313963376266396364313263363736326666323636392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3439656539333834613235656438653465666264316533612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3461333636626563646232356538653666303638333638652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3462666362323065653665383562343130653931383435622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3463326336656630613936653861633965376434353261322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3463383939303030376535303363363264343333656534652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3464326336636462366664316630396335313230643130382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3464366361626337633736326334343637626639326463372F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3464373964323734343839653338633564653239633334342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3466366463313966666166656230306364366632343638302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3466633465656466306434326431396264383130353633352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3530343036343831396664663036666632343561346661352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3530653866643232616265396264643933383434373862352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3531303361633866343734623762633361393064663965642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3531303464336565333833623666663331636163383437372F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3532363630383839613539363636656638333466326539392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3532646630346630356465323036386536313265313033372F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3533353936343639663738393231313065653232616165642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3533356461306539346431613365633632613437303037342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3533383862343061623165353933376436323335303531632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3534323131396133353234613530363634623961363834642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3534323164616465333335366263323838386466326165392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3534393030376239366136333666343835393330616130332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3535626562653465313262623362663732653038633061342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3537323438333564376564393965326432333637303061342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3538313935303061633862623363396164666136623762652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3538386137626164653933346530353033643131646361302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3538396461313661316636653737396437383565366639352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3539623132613061366166656261643038356536396363362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3561336663616138313161353465363135363833303030622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3562313637626266393031386332386363313162623832332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3562643063353763666464353834623732663235626437652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3562653063336661393137313434346464346633643536352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3563323362393837383438383562343832666536346463612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3563343538383837343238633932626664346233396135332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3563386634366665323635376162643162623466333661662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3564306230373031353634633264633836646431393466302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3565653436363134363063363837356262303131336664392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3566353232323039313035656561333936306462356561382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3566643331306531626434333336663036396661376535622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3630303232393535636539613162663335663936646135322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3630316565323265623737373738313331633430336361322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3631326230313765333764363262393565323838396232382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3632313266383765396163313666663633623434616335332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3633343733373336373962353130306436643636613237332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3635306333303630313064643133653238643533373136622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3637346266306330373136343363643234383431626231372F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3638303462353765643837363666633761346234303065302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3638396363313037396365396338323638646436623438312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3638663266333138313366316466666239646338613033352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3639363839313038373237336537353863613161666231352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3661383234323634633761636637393766346534396439352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3662613934623365353233616166643135316631663736382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3663353139386434373934376432333931656162316663302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3663613530646531376337616237336561336235383634662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3664333532383734643733373535353364326233636561322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3664386335373230363761393638353839353563393862302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3664393962363134316265363139643533306361326631642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3665653037343734383631653337656138656361323436622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3666376463643434393837393538613662373065623032382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3730306466303031373361386662346462643332623331302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3732323662393261386232613064323739666535616266632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3733313430306566623435366666346232303834663438652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3733326637383934363138366336383132653965353737312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3733346261323733343637303339353663666639303233322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3733663137643236626635643664303933666437353339662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3734343963323934326531373839666239653834646463622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3734373531626530663130323863366266353032346536632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3739383036333963336235376233386239303330343231332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3761323962373163393833323635366133353531373733662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3761666634303162663633643935646665623635376534342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3762303036663338393534306130613433656466366335382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3762333965386537326666303032633039616137316563642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3762613964613838376165613665653231326262636464652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3763353564323666386431343262643339383565656462302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3763386538653037303636353935386535613464343539632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3764333332303233316135653533333064306665663330632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3764613261333231643436363237323339396363343966312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3764646563653830376561343833306435323736663662622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3765353038626364386236613461656334633639316139632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3765646138303532383936313139663133396563663535302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3766613935633236623032633438623536346562653538362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3830313064393163323637643666313063396636303733622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3831616133633962343163613364643535646462666538322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3832373366333863663066323839313861376131626539362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3833356131663635616264616639336361646165313733322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3833383430353337623537613963303165333738396434302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3833613639386233396331346137633565623536356636322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3833623731323635663839626539356635303861643439342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3834633633303964373935353933363535383733636532622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3836393734653866643232643238393764306462656264372F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3836646630333131363464616435373833633663363939372F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3837623131643734663032303039373930366230343930322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3838353532376164656464653531666561353635383265352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3838356433353364626637623132356139323432376633352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3839356239616538633366383461306264626638633961352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3839633439623334616538386166363562353737623830632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3839666537663636316337616133613239633932313730652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3861336135333463316662303239663839326231626630372F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3861383239623935333630343761666135306233633331352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3862336234353262353966303735363763346134306363372F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3862633263386164346262343233666665636436373365332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3863343464376265643731363532306134656566353331632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3864313864643065643930323634653937636366646162632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3864643939613236363634316362326437616262383532642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3866343835636636326134633662633062653732363731662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3866373561393662326537633864373631303062326137392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3866653431373864346533323562373931636435656437642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3931323434326363393734313839616636633336633937362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3931323535333330333761626163393366663730363236362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3931363334353832613831303563613431623830623935662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3932666336376135363938653163353165343563393364342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3932666365313630613934343137653963373036626535342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3933316461623564373131623330323239376232653465392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3934666362343761663962386639353934666661303962362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3935363731353439376532643865613131306133396632392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3935386636663932633533663862633635373266623632612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3935616364646564383666326533616532316263336463362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3936666664303538363835623238346630663332333964632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3937373637643065363239356532656461383734303937352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3938343436356133643337623866653534346333623262392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3939306638313166323334383636616566366534383133362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3939393064333164303964346462623332383139353237612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3939643039323033323033383335353065646165356338662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3961656366656461303637653362643161303036303762312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3963373633303161663361333666393261383939336239652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3963633463313139316266633638303231616331656463652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3964333736613961333032316636636366663435306262662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3964343032303264663966333965333130643163666238362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3965373030633264323364383332666231313431363935302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3965376566353739313637373433666338633435336330662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3965393538343664646535613733356138613438366530392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3966303339333763653334643139373038643031633030652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x3966663166633139393862663966663839616638653064622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6131356265343231666561343461353638663765353666312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6131383530366166303733656134623361653636666637312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6132396433666264643466646234623365376638336166342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6132626665346337626432653163353535386161373830382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6133616634373334666362306230666139323232623331392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6133653035386465383930386436333264613164643466612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6134313936363233393231613533356431383534303639302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6134616631346162646362343231343763633630346164312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6134646635636165343935326362613035343735636633652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6136313432623733653337386337623731333065396637322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6136363662666137643461636236353366636165613338652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6136656163643562393533663366343766313961663766632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6137333062353961366564376238376661333439643361662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6137336136333132626434623266613462326134653163302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6137356235636439393236663938306163353264643132342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6137623964343565633139356661663439613062633934322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6138313038613335353837303934303935376162626434342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6138323138306361316166656336613830373831303563302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6138393630316561303136373333303537643238306161392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6161343863343336656664316366613161653230376162382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6161643139393863616163376562353062643161663165632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6162366133373333336337333034323966616263343537642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6163633361303137356332656362633439626235353333372F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6164633263343063393364613562623066663534313138302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6164663330303064393731656637366534376430613732352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6165336430363739613837623531333361303039633864622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6165366238303631663330633130363661663064356430302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6166323235333539333963313834316337333235303665612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6166343461613434666239333765633639323834313962622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6166656430346264396332306132643537383033383135372F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6230663563353264663738636263616466393366363235392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6232323035393434353631616165386538366638646637322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6232366633636532646635663234653335356235653363372F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6233383062663865366430376263663866616539653331622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6234386438616531396533363162633537663162613436392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6234646330636635306466313138376234633562323662632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6234656533636534353966353966343333346461656261372F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6235306262383430636239633339373933663838636665332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6235363564326230363263326566663337393130663136362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6235376334386266303965613833373831373564323165642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6235386237616264643031653864626164313639303730612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6235643863303130643635343631613835363031306434372F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6236623536343934343636356638643735373465663762332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6238343739623135333638386531376164313539393034392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6239376634626131376632613637393532353530663335392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6261363763376439633232333533626563616536643437342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6261633635373238383138363935323131383865336335342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6262623138313837353263396163386630383662613835312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6263333132373064343933626636626263386435313636382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6263336135656564323931663366323632306562313835612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6264616234333534356137366363643662646166613931322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6264616234333534356137366363643662646166613931322F6C6576656C3AE4B896E7958C2F31,0,0,1,1,'{\"Board\":\"level:世界\",\"Season\":1}'),
(0x6265316433373833353034633036376264356635653634632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6265323533623737333535326136376134663030336262382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6265333762306265613661323433353530386565653231352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6265356330356537633139633765663830393734623432352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6265356330356537633139633765663830393734623432352F6C6576656C3AE4B896E7958C2F31,0,0,1,1,'{\"Board\":\"level:世界\",\"Season\":1}'),
(0x6266306163363164323134336439663639363861616136612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6266393533626333363430653337386636626238396131342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6266633935393133363066323736336131343566383836612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6330306136346561616634323065373635666339613335302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6331323335663130353062643435336233333266333866642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6331646261663236303565373166653336653366623163622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6333336331376364636131613330663332356136356164392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6333356539316633653466366434383034313661373064352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6334653035303365343532383463306363646466636262342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6335333632396337663630396133353235363966643665642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6336323438373131356162626539303066363638623661312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6336343231633432373734386166363463653930353064662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6337323631373933356132616630356361663135303963642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6338326462353630623638663539633033376330663262612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6338333661353930646564643134343137646533333630322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6361656535393639393636323334636562386362393463342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6362616363363961343336653464363533663161353761642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6362643238316637393633316365366461653734376666342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6362643263363965363165616533376638303532316432312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6362653366336465313761326165336164343130646537662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6363643936346232336433386666303065383464663432342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6365373930363633396235393331316137633933383365622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6365393938346130323339343266616364666164383163642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6366613337313439656332366630623136306236323662352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6430613334623934646432623264326661303237386365382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6431623262363064356239363439306432326238626630342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6431633461616532393162646138303164303466646461352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6431636638663532343837346638643536613035336164662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6431646333363438666234643163363732393838396261312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6431663232633036386162346564343130636163353163362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6432316464633664643362613939313532333530666563342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6433306561646366326639373335653964636461393337632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6435333966326232633066396436353037373938313030312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6435363063666137306365316532633733356433616639612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6436353765643164313736353263353463356431366338302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6437333035373239343061303864396161643663633161382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6437343131363939326265633732333464383230393063632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6438616138633936396332653736323863653431336331622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6438656534623163633866383133623035366232343532662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6439343163333338366136323234323866366661613732372F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6461643636643136373530303865396463656631303862622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6462386562623431616339363931366561356437323065632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6463343062396239313766663462653635363863633034312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6463623432646366383666666130616362366136393838312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6464633466666331626438386434376337396433323032382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6465323763623731346261356331666330636339623461392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6465343632643163386639646362623132313361326235662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6466393134613239303566386164393663316531303565622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6530303233353735396462356535613338613966383964302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6530303631633537626638333965636262373565386338382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6530653033643430303163343464323834356137396565322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6531636232363336653635343862363832653033316661622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6531653663323066313538613763353033653032636535382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6532343734613133613163313262333637343035373366392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6532363239656361353930656662633837316363356139352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6533326435623862323563346165343262323866343966392F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6533653332316631363264333063316139663263343836662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6534323033323362353431373766333564323161643433652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6536343331373137623830626636653431356566383963382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6536616338616530343361613066383264343231356339642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6536666533646532363031333563306533613531656138652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6538383031626532316263383737643063306536363238382F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6539393663633031396334663364343664386464663438342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6561303562633161383935313230313433366462356636662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6561353338343538643234653565356433393938353265622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6561356338303465623064636235626638653263333138652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6561623639363930616239613738346230633062333432352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6562366161383834313939643863653331643961343864322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6562623032636334373330373563656132316665613065302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6564303932386139353035653962653534343932346164662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6564363366343039363533383364643235313334393261632F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6565373834313662353934353230343034646338303337312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6565383338346535623030646238613937356565623639332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6565396564333638643632393137643135643462353837302F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6566393933646261313238383837346632666237326537362F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6630313661343932346631623237346463633933393237352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6630343038313666373939636331636533313661323836352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6630353733376639663931383935396435666431653861332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6630393133343763653637643332653937643139386262332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6630613161623532616661613839363139333234356563662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6631613163363439663863613837643437323163613333612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6631623966343636323535656566623839616138636431642F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6632316462633438663632306264336330656433306364322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6632353264356662333062356432306636383362303335332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6632353961656130366131333530313563376432373962312F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6632613934336530656138306635333031346233356534372F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6632653063303766313935633666633538333561396537322F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6633666462383564343637363833653162313037646263652F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6634393765653164303563363735336433376661356336662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6638336462336238613631663265656262383961633531332F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6639393839383136396234643335663334666235376437352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6661386330613230363763633666383932363931363533622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6662373433643063643365613731316633386431633862352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6663333931626161313832353430323937316463646238342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6663623038623937393761616439353164353834393530342F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6665333465343531636663636634386564323730646636662F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6665373466396462323730313665383332613039613465612F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6666303639363331663963666566666434626235326535622F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}'),
(0x6666356265333639633962373331306433363535623935352F6C6576656C3A312F31,0,0,1,1,'{\"Board\":\"level:1\",\"Season\":1}');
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
(0x74726F7570653A636C7573746572,0,0,8589934652,1,'{\"generation\":0,\"standalone\":{\"version\":\"75ca69cd\",\"beat\":\"6653b280\",\"holder\":\"42f5b8330dc7c40b\",\"term\":2,\"program\":{\"game\":\"mygame\",\"dev\":true,\"build\":\"722a22b41459aa6c\"},\"until\":1798793547494,\"released\":true,\"players\":23,\"indexes\":\"495de7951793a953\",\"errors\":[{\"id\":\"66bf4827\",\"message\":\"leaderboard: rewards failed, will retry\",\"details\":\"actor: troupe_leaderboard/level:世界, err: 2 winners are unpaid, beginning with the ranks [2 3]; rank 2, player/2: call player/2.AddGold: troupe: transaction not committed: the player\'s purse is locked\",\"count\":1,\"last\":\"2027-01-01T08:51:43.168061886Z\"},{\"id\":\"35b4b6ad\",\"message\":\"room: result keeps failing, retrying\",\"details\":\"actor: arena/UJ4D4MMYPEHVLFDRGTFL3V7RAR, error: call player/8851614436917342.RoomMessage: the player\'s purse is locked\",\"count\":2,\"last\":\"2027-01-01T08:52:03.776021946Z\"}]}}'),
(0x74726F7570653A73657373696F6E73,0,0,12884901889,1,'{\"\":[{\"player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":8851614436917342,\"Name\":\"\"},\"session\":{\"Gate\":\"node\",\"ID\":14419478729844744950},\"ended\":1798793547424},{\"player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":4865209315300298,\"Name\":\"\"},\"session\":{\"Gate\":\"node\",\"ID\":175988641119679323},\"ended\":1798793547424},{\"player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":8230780037765666,\"Name\":\"\"},\"session\":{\"Gate\":\"node\",\"ID\":11035155798959601770},\"ended\":1798793547424},{\"player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":6150842329109112,\"Name\":\"\"},\"session\":{\"Gate\":\"node\",\"ID\":12009024506322442282},\"ended\":1798793547424},{\"player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":4605009473265838,\"Name\":\"\"},\"session\":{\"Gate\":\"node\",\"ID\":11905641318727966706},\"ended\":1798793547424}]}');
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
(0x7265666572656E6365,0,0,8589934593,1,'{\"time\":\"2027-01-01T08:52:16.268547461Z\",\"revision\":0}');
/*!40000 ALTER TABLE `compat_troupe_clock` ENABLE KEYS */;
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
(0x32636F6D706C657465,0,0,0,0,'{}',1),
(0x3272756E2030204F3743474245415244504C513534533751513650523242354833,0,0,0,0,'{}',1);
/*!40000 ALTER TABLE `compat_troupe_account_search` ENABLE KEYS */;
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
(0x6172656E612F,0,0,4294967299,1,'{\"Next\":\"2027-01-02T08:52:25.65123473Z\",\"Listing\":false,\"After\":\"\",\"Pages\":0}'),
(0x70757A7A6C652F,0,0,4294967299,1,'{\"Next\":\"2027-01-02T08:52:25.791303753Z\",\"Listing\":false,\"After\":\"\",\"Pages\":0}'),
(0x74726F7570655F6C6561646572626F6172642F,0,0,4294967299,1,'{\"Next\":\"2027-01-02T08:52:25.944294911Z\",\"Listing\":false,\"After\":\"\",\"Pages\":0}'),
(0x74726F7570655F6C6561646572626F6172645F706167652F,0,0,4294967299,1,'{\"Next\":\"2027-01-02T08:52:26.24148979Z\",\"Listing\":false,\"After\":\"\",\"Pages\":0}'),
(0x74726F7570655F6C6561646572626F6172645F736561736F6E732F,0,0,4294967299,1,'{\"Next\":\"2027-01-02T08:52:26.077755295Z\",\"Listing\":false,\"After\":\"\",\"Pages\":0}'),
(0x74726F7570655F6D617463682F,0,0,4294967299,1,'{\"Next\":\"2027-01-02T08:52:26.390029837Z\",\"Listing\":false,\"After\":\"\",\"Pages\":0}'),
(0x74726F7570655F6D617463682F303030303030303031,0,0,1,1,'[{\"Key\":\"troupe.matchmaking.match/@6FTAHVRBZQKVAXXYOHKFRUFP4E\",\"Token\":[0,0,3122727831654629379]},{\"Key\":\"troupe.matchmaking.match/@UJ4D4MMYPEHVLFDRGTFL3V7RAR\",\"Token\":[0,0,2688549841105059843]}]'),
(0x74726F7570655F726F6F6D2F,0,0,4294967299,1,'{\"Next\":\"2027-01-02T08:52:26.550667182Z\",\"Listing\":false,\"After\":\"\",\"Pages\":0}');
/*!40000 ALTER TABLE `compat_troupe_purge` ENABLE KEYS */;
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

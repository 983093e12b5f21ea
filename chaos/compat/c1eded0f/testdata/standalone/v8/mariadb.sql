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
(0x706C617965722F4061626F7274656431,0,0,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"table\",\"Room\":\"aborted\",\"Seat\":0,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"aborted\"},\"Pass\":1234250521243970470,\"Entered\":true,\"Mode\":\"aborted\",\"Past\":null,\"Stake\":100}},\"Gold\":-100,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F4061626F7274656432,0,0,9066409428,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":true,\"Mode\":\"aborted\",\"Past\":[{\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"aborted\"},\"Pass\":868158352165416048,\"Leaving\":true}]}},\"Gold\":-200,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F4061626F7274656433,0,0,9478109839,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":true,\"Mode\":\"aborted\",\"Past\":[{\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"aborted\"},\"Pass\":8993449286711407715}]}},\"Gold\":-300,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F4061626F7274656434,0,0,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"table\",\"Room\":\"aborted\",\"Seat\":2,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"aborted\"},\"Pass\":7349253375709283225,\"Entered\":true,\"Mode\":\"aborted\",\"Past\":null,\"Stake\":400}},\"Gold\":-400,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F4068616E646C6564,0,0,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":0,\"Receipts\":null,\"Bag\":\"CgdoYW5kbGVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\",\"Outbox\":{\"Due\":0,\"Sent\":1,\"SentAt\":1798915907654995,\"Last\":{\"Era\":1798915907496186,\"Seq\":3},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F40696E206F7574626F78,0,0,4294967297,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":0,\"Receipts\":null,\"Bag\":\"CglpbiBvdXRib3gSDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw==\",\"Outbox\":{\"Due\":1798915916446802,\"Sent\":1,\"SentAt\":1798915913446802,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":[{\"Number\":1,\"To\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Method\":\"loot\",\"Args\":\"eyJiZXN0Ijp7IlNvcnQiOnsiUG90aW9uIjoi6I2v5rC0In0sImlkIjo5MjIzMzcyMDM2ODU0Nzc1ODA3LCJyYXJpdHkiOjF9LCJjb3VudHMiOnsiIjotMSwiYXJyb3dzIjoyMH0sImljb24iOiJBUDg9IiwiaXRlbXMiOnsiLTEiOnt9LCI5MDA3MTk5MjU0NzQwOTkzIjp7IlNvcnQiOnsiR2VtIjp7IlNvcnQiOnsiUG90aW9uIjoi6I2v5rC0In0sImlkIjo5MjIzMzcyMDM2ODU0Nzc1ODA3LCJyYXJpdHkiOjF9fSwiaWQiOi05MjIzMzcyMDM2ODU0Nzc1ODA4fX0sIm5hbWUiOiJpbiBvdXRib3giLCJvZGRzIjp7InRydWUiOjAuMX0sInRhZ3MiOlsiYiIsIiIsImEiXSwid29ybiI6W3siU29ydCI6eyJBdHRhY2siOjB9LCJpZCI6Mn0seyJpZCI6MSwibWF4X3VzZXMiOjB9XX0=\",\"At\":1798915913446802,\"Trace\":\"\",\"Proto\":{\"Forms\":\"{\\\"crc\\\":2046957902,\\\"types\\\":{\\\"troupe.openpb.Bag\\\":{\\\"best\\\":{\\\"n\\\":4,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Potion\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\"}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}},\\\"counts\\\":{\\\"n\\\":5,\\\"e\\\":\\\"len:\\\"},\\\"icon\\\":{\\\"n\\\":7,\\\"e\\\":\\\"len\\\"},\\\"items\\\":{\\\"n\\\":2,\\\"e\\\":\\\":len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Gem\\\":{\\\"n\\\":4,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Potion\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\"}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}},\\\"name\\\":{\\\"n\\\":1,\\\"e\\\":\\\"len\\\"},\\\"note\\\":{\\\"n\\\":8,\\\"e\\\":\\\"len\\\"},\\\"odds\\\":{\\\"n\\\":6,\\\"e\\\":\\\":double\\\"},\\\"opened\\\":{\\\"n\\\":10,\\\"e\\\":\\\"len\\\"},\\\"tags\\\":{\\\"n\\\":9,\\\"e\\\":\\\"len\\\"},\\\"worn\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Attack\\\":{\\\"n\\\":2}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}}}},\\\"binary\\\":{\\\"troupe.openpb.Bag\\\":{\\\"\\\":\\\"CglpbiBvdXRib3gSDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw==\\\"}}}\"}}],\"Deleted\":false}}',1798915916446802),
(0x706C617965722F40696E2073747265616D,0,0,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":false,\"Mode\":\"\",\"Past\":null}},\"Gold\":0,\"Receipts\":null,\"Bag\":\"CglpbiBzdHJlYW0SDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw==\",\"Outbox\":{\"Due\":0,\"Sent\":1,\"SentAt\":1798915912670038,\"Last\":{\"Era\":1798915907496186,\"Seq\":7},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F406F70656E31,0,0,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"table\",\"Room\":\"open\",\"Seat\":0,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"open\"},\"Pass\":2332545465568616830,\"Entered\":true,\"Mode\":\"open\",\"Past\":null,\"Stake\":100}},\"Gold\":-100,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F406F70656E32,0,0,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"table\",\"Room\":\"open\",\"Seat\":1,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"open\"},\"Pass\":9147331692058264942,\"Entered\":true,\"Mode\":\"open\",\"Past\":null,\"Stake\":200}},\"Gold\":-200,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F406F70656E33,0,0,4294967299,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":true,\"Mode\":\"open\",\"Past\":[{\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"open\"},\"Pass\":0}]}},\"Gold\":-30,\"Receipts\":[{\"Paid\":300,\"Aborted\":false,\"Prize\":\"CgRvcGVuEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\"}],\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F406F70656E34,0,0,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"table\",\"Room\":\"open\",\"Seat\":2,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"open\"},\"Pass\":5821460807640223915,\"Entered\":true,\"Mode\":\"open\",\"Past\":null,\"Stake\":400}},\"Gold\":-400,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F40726573756D656431,0,0,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"table\",\"Room\":\"resumed\",\"Seat\":0,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"resumed\"},\"Pass\":2554962253032452030,\"Entered\":true,\"Mode\":\"resumed\",\"Past\":null,\"Stake\":100}},\"Gold\":-100,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F40726573756D656432,0,0,9162973069,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":true,\"Mode\":\"resumed\",\"Past\":[{\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"resumed\"},\"Pass\":1989682782690952408,\"Leaving\":true}]}},\"Gold\":-200,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F40726573756D656433,0,0,8775972700,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"\",\"Room\":\"\",\"Seat\":0,\"Playing\":false,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"\",\"Node\":\"\",\"ID\":0,\"Name\":\"\"},\"Pass\":0,\"Entered\":true,\"Mode\":\"resumed\",\"Past\":[{\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"resumed\"},\"Pass\":2674092413740365369}]}},\"Gold\":-300,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x706C617965722F40726573756D656434,0,0,4294967298,1,'{\"At\":{\"Searching\":false,\"Expired\":false,\"Kind\":\"table\",\"Room\":\"resumed\",\"Seat\":2,\"Playing\":true,\"Party\":{\"Code\":\"\"},\"Stored\":{\"Search\":{\"Queue\":\"\",\"Since\":\"0001-01-01T00:00:00Z\",\"Match\":\"\",\"Seat\":0,\"Expired\":false,\"TicketID\":\"\",\"Ticket\":\"\",\"Party\":null,\"Expires\":\"0001-01-01T00:00:00Z\",\"Offer\":\"\",\"Canceled\":false},\"Room\":{\"Kind\":\"table\",\"Node\":\"\",\"ID\":0,\"Name\":\"resumed\"},\"Pass\":8733718477879589536,\"Entered\":true,\"Mode\":\"resumed\",\"Past\":null,\"Stake\":400}},\"Gold\":-400,\"Receipts\":null,\"Bag\":null,\"Outbox\":{\"Due\":0,\"Sent\":0,\"SentAt\":0,\"Last\":{\"Era\":0,\"Seq\":0},\"In\":{\"Era\":0,\"Seq\":0},\"Out\":null,\"Deleted\":false}}',0),
(0x74726F7570653A436865636B53617665,0,0,12884901889,1,NULL,NULL);
/*!40000 ALTER TABLE `compat_player` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_bag`
--

DROP TABLE IF EXISTS `compat_bag`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_bag` (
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
-- Dumping data for table `compat_bag`
--

LOCK TABLES `compat_bag` WRITE;
/*!40000 ALTER TABLE `compat_bag` DISABLE KEYS */;
INSERT INTO `compat_bag` VALUES
(0x706C617965722F4068616E646C6564,0,0,8589934593,1,'\"CgdoYW5kbGVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\"'),
(0x706C617965722F40696E206F7574626F78,0,0,8589934593,1,'\"CglpbiBvdXRib3gSDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw==\"'),
(0x706C617965722F40696E2073747265616D,0,0,8589934593,1,'\"CglpbiBzdHJlYW0SDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw==\"');
/*!40000 ALTER TABLE `compat_bag` ENABLE KEYS */;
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
(0x7461626C652F4061626F72746564,0,0,4552350753888542126,1,'{\"Room\":{},\"Prize\":\"CgdhYm9ydGVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\"}'),
(0x7461626C652F406F70656E,0,0,3160354244838555649,1,'{\"Room\":{},\"Prize\":\"CgRvcGVuEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\"}'),
(0x7461626C652F40726573756D6564,0,0,3206187658106485731,1,'{\"Room\":{},\"Prize\":\"CgdyZXN1bWVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\"}');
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
(0x7461626C652F4061626F72746564,0,0,3399170602266594071,1,'{\"Due\":\"2027-01-02T18:53:53.418269024+00:00\",\"Members\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"aborted1\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:51:47.550879643+00:00\",\"Number\":0,\"Pass\":1234250521243970470,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":90,\"Bet\":10,\"Paid\":100},{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"aborted2\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:51:53.419154885+00:00\",\"Number\":0,\"Pass\":868158352165416048,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":180,\"Bet\":20,\"Paid\":200,\"Left\":true},{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"aborted4\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:51:52.630968892+00:00\",\"Number\":0,\"Pass\":7349253375709283225,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":360,\"Bet\":40,\"Paid\":400}],\"Opened\":\"2027-01-02T18:51:47.550874603+00:00\",\"LastNumber\":0,\"Mode\":\"aborted\",\"Remember\":true,\"Ended\":\"0001-01-01T00:00:00Z\",\"Deleted\":\"0001-01-01T00:00:00Z\",\"Aborted\":false,\"Finished\":false,\"TimeoutSet\":\"0001-01-01T00:00:00Z\",\"Timeout\":0,\"Node\":\"\",\"Pauses\":null,\"Sessions\":null,\"MaxPlayers\":5,\"Access\":3,\"Label\":\"牌桌 aborted\",\"Owed\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"aborted3\"},\"Name\":\"\",\"Status\":2,\"Since\":\"2027-01-02T18:51:52.600216838+00:00\",\"Number\":0,\"Pass\":8993449286711407715,\"Outcome\":{\"Seat\":2,\"Mode\":\"aborted\",\"Gone\":true,\"Aborted\":false,\"Value\":\"{\\\"@proto\\\":{\\\"types\\\":{\\\"troupe.openpb.Bag\\\":{\\\"best\\\":{\\\"n\\\":4,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Potion\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\"}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}},\\\"counts\\\":{\\\"n\\\":5,\\\"e\\\":\\\"len:\\\"},\\\"icon\\\":{\\\"n\\\":7,\\\"e\\\":\\\"len\\\"},\\\"items\\\":{\\\"n\\\":2,\\\"e\\\":\\\":len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Gem\\\":{\\\"n\\\":4,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Potion\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\"}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}},\\\"name\\\":{\\\"n\\\":1,\\\"e\\\":\\\"len\\\"},\\\"note\\\":{\\\"n\\\":8,\\\"e\\\":\\\"len\\\"},\\\"odds\\\":{\\\"n\\\":6,\\\"e\\\":\\\":double\\\"},\\\"opened\\\":{\\\"n\\\":10,\\\"e\\\":\\\"len\\\"},\\\"tags\\\":{\\\"n\\\":9,\\\"e\\\":\\\"len\\\"},\\\"worn\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Attack\\\":{\\\"n\\\":2}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}}}},\\\"binary\\\":{\\\"troupe.openpb.Bag\\\":{\\\"\\\":\\\"CgdhYm9ydGVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\\\"}}},\\\"best\\\":{\\\"Sort\\\":{\\\"Potion\\\":\\\"药水\\\"},\\\"id\\\":9223372036854775807,\\\"rarity\\\":1},\\\"counts\\\":{\\\"\\\":-1,\\\"arrows\\\":20},\\\"icon\\\":\\\"AP8=\\\",\\\"items\\\":{\\\"-1\\\":{},\\\"9007199254740993\\\":{\\\"Sort\\\":{\\\"Gem\\\":{\\\"Sort\\\":{\\\"Potion\\\":\\\"药水\\\"},\\\"id\\\":9223372036854775807,\\\"rarity\\\":1}},\\\"id\\\":-9223372036854775808}},\\\"name\\\":\\\"aborted\\\",\\\"odds\\\":{\\\"true\\\":0.1},\\\"tags\\\":[\\\"b\\\",\\\"\\\",\\\"a\\\"],\\\"worn\\\":[{\\\"Sort\\\":{\\\"Attack\\\":0},\\\"id\\\":2},{\\\"id\\\":1,\\\"max_uses\\\":0}]}\",\"Payout\":270,\"Paid\":300,\"Vacated\":true},\"Done\":false,\"Failures\":1,\"Retry\":\"2027-01-02T18:51:53.624051771+00:00\",\"Paid\":300}],\"Pot\":100,\"Paused\":\"2027-01-02T18:51:53.418273903+00:00\",\"PauseCause\":\"it cannot load: troupe: bad configuration: room.Rules.Grace is 1s, want at least 10s\"}',1798916033418269),
(0x7461626C652F406F70656E,0,0,2912685904902488071,1,'{\"Due\":\"2076-12-20T18:51:47.484293515+00:00\",\"Members\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"open1\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:51:47.484293515+00:00\",\"Number\":0,\"Pass\":2332545465568616830,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":90,\"Bet\":10,\"Paid\":100},{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"open2\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:51:47.502340505+00:00\",\"Number\":0,\"Pass\":9147331692058264942,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":180,\"Bet\":20,\"Paid\":200},{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"open4\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:51:47.644066711+00:00\",\"Number\":0,\"Pass\":5821460807640223915,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":360,\"Bet\":40,\"Paid\":400}],\"Opened\":\"2027-01-02T18:51:47.484288426+00:00\",\"LastNumber\":0,\"Mode\":\"open\",\"Remember\":true,\"Ended\":\"0001-01-01T00:00:00Z\",\"Deleted\":\"0001-01-01T00:00:00Z\",\"Aborted\":false,\"Finished\":false,\"TimeoutSet\":\"0001-01-01T00:00:00Z\",\"Timeout\":0,\"Node\":\"\",\"Pauses\":null,\"Sessions\":null,\"MaxPlayers\":5,\"Access\":3,\"Label\":\"牌桌 open\",\"Pot\":100}',3375715907484293),
(0x7461626C652F40726573756D6564,0,0,4324511466363285177,1,'{\"Due\":\"2027-01-02T18:53:53.434245251+00:00\",\"Members\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"resumed1\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:51:47.597155536+00:00\",\"Number\":0,\"Pass\":2554962253032452030,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":90,\"Bet\":10,\"Paid\":100},{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"resumed2\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:51:53.434327896+00:00\",\"Number\":0,\"Pass\":1989682782690952408,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":180,\"Bet\":20,\"Paid\":200,\"Left\":true},{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"resumed4\"},\"Name\":\"\",\"Status\":0,\"Since\":\"2027-01-02T18:51:52.66504559+00:00\",\"Number\":0,\"Pass\":8733718477879589536,\"Outcome\":null,\"Done\":false,\"Failures\":0,\"Retry\":\"0001-01-01T00:00:00Z\",\"Stake\":360,\"Bet\":40,\"Paid\":400}],\"Opened\":\"2027-01-02T18:51:47.597150867+00:00\",\"LastNumber\":0,\"Mode\":\"resumed\",\"Remember\":true,\"Ended\":\"0001-01-01T00:00:00Z\",\"Deleted\":\"0001-01-01T00:00:00Z\",\"Aborted\":false,\"Finished\":false,\"TimeoutSet\":\"0001-01-01T00:00:00Z\",\"Timeout\":0,\"Node\":\"\",\"Pauses\":null,\"Sessions\":null,\"MaxPlayers\":5,\"Access\":3,\"Label\":\"牌桌 resumed\",\"Owed\":[{\"Player\":{\"Kind\":\"player\",\"Node\":\"\",\"ID\":0,\"Name\":\"resumed3\"},\"Name\":\"\",\"Status\":2,\"Since\":\"2027-01-02T18:51:52.653085223+00:00\",\"Number\":0,\"Pass\":2674092413740365369,\"Outcome\":{\"Seat\":2,\"Mode\":\"resumed\",\"Gone\":true,\"Aborted\":false,\"Value\":\"{\\\"@proto\\\":{\\\"types\\\":{\\\"troupe.openpb.Bag\\\":{\\\"best\\\":{\\\"n\\\":4,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Potion\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\"}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}},\\\"counts\\\":{\\\"n\\\":5,\\\"e\\\":\\\"len:\\\"},\\\"icon\\\":{\\\"n\\\":7,\\\"e\\\":\\\"len\\\"},\\\"items\\\":{\\\"n\\\":2,\\\"e\\\":\\\":len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Gem\\\":{\\\"n\\\":4,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Potion\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\"}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}},\\\"name\\\":{\\\"n\\\":1,\\\"e\\\":\\\"len\\\"},\\\"note\\\":{\\\"n\\\":8,\\\"e\\\":\\\"len\\\"},\\\"odds\\\":{\\\"n\\\":6,\\\"e\\\":\\\":double\\\"},\\\"opened\\\":{\\\"n\\\":10,\\\"e\\\":\\\"len\\\"},\\\"tags\\\":{\\\"n\\\":9,\\\"e\\\":\\\"len\\\"},\\\"worn\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Attack\\\":{\\\"n\\\":2}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}}}},\\\"binary\\\":{\\\"troupe.openpb.Bag\\\":{\\\"\\\":\\\"CgdyZXN1bWVkEg0I////////////ARIAEiwIgYCAgICAgBASIQiAgICAgICAgIABIhQI//////////9/KAEaBuiNr+awtBoECAIQABoECAEwACIUCP//////////fygBGgboja/msLQqDQoAEP///////////wEqCgoGYXJyb3dzEBQyCwgBEZqZmZmZmbk/OgIA/0oBYkoASgFheAc=\\\"}}},\\\"best\\\":{\\\"Sort\\\":{\\\"Potion\\\":\\\"药水\\\"},\\\"id\\\":9223372036854775807,\\\"rarity\\\":1},\\\"counts\\\":{\\\"\\\":-1,\\\"arrows\\\":20},\\\"icon\\\":\\\"AP8=\\\",\\\"items\\\":{\\\"-1\\\":{},\\\"9007199254740993\\\":{\\\"Sort\\\":{\\\"Gem\\\":{\\\"Sort\\\":{\\\"Potion\\\":\\\"药水\\\"},\\\"id\\\":9223372036854775807,\\\"rarity\\\":1}},\\\"id\\\":-9223372036854775808}},\\\"name\\\":\\\"resumed\\\",\\\"odds\\\":{\\\"true\\\":0.1},\\\"tags\\\":[\\\"b\\\",\\\"\\\",\\\"a\\\"],\\\"worn\\\":[{\\\"Sort\\\":{\\\"Attack\\\":0},\\\"id\\\":2},{\\\"id\\\":1,\\\"max_uses\\\":0}]}\",\"Payout\":270,\"Paid\":300,\"Vacated\":true},\"Done\":false,\"Failures\":1,\"Retry\":\"2027-01-02T18:51:53.660173775+00:00\",\"Paid\":300}],\"Pot\":100,\"Paused\":\"2027-01-02T18:51:53.43424973+00:00\",\"PauseCause\":\"it cannot load: troupe: bad configuration: room.Rules.Grace is 1s, want at least 10s\"}',1798916033434245);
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
(0x74726F7570652E726F6F6D2E7761746368646F672F30,0,0,13131143469,1,'{\"Checked\":\"2027-01-02T18:51:53.449762909+00:00\",\"Outages\":[{\"Start\":\"2027-01-02T18:51:52.517609598+00:00\",\"End\":\"2027-01-02T18:51:52.594486573+00:00\",\"Length\":76876975},{\"Start\":\"2027-01-02T18:51:53.336717995+00:00\",\"End\":\"2027-01-02T18:51:53.415747816+00:00\",\"Length\":79029821}]}');
/*!40000 ALTER TABLE `compat_troupe_room_outages` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_troupe_room_listing`
--

DROP TABLE IF EXISTS `compat_troupe_room_listing`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_troupe_room_listing` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_directory` varbinary(255) DEFAULT '',
  PRIMARY KEY (`doc_key`),
  KEY `compat_troupe_room_listing_ix_directory` (`ix_directory`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin COMMENT='troupe: rows without data have zero in the ix_ columns';
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_troupe_room_listing`
--

LOCK TABLES `compat_troupe_room_listing` WRITE;
/*!40000 ALTER TABLE `compat_troupe_room_listing` DISABLE KEYS */;
INSERT INTO `compat_troupe_room_listing` VALUES
(0x7461626C652F4061626F72746564,0,0,4005883892357546904,1,'{\"Directory\":\"\",\"Label\":\"\",\"Players\":0,\"Free\":0,\"MaxPlayers\":0,\"Due\":\"0001-01-01T00:00:00Z\"}',''),
(0x7461626C652F406F70656E,0,0,4113757656504598534,1,'{\"Directory\":\"table:open\",\"Label\":\"牌桌 open\",\"Players\":3,\"Free\":2,\"MaxPlayers\":5,\"Due\":\"2076-12-20T18:51:47.484293515+00:00\",\"Avoided\":true}',0x7461626C653A6F70656E),
(0x7461626C652F40726573756D6564,0,0,4529109062256848400,1,'{\"Directory\":\"\",\"Label\":\"\",\"Players\":0,\"Free\":0,\"MaxPlayers\":0,\"Due\":\"0001-01-01T00:00:00Z\"}','');
/*!40000 ALTER TABLE `compat_troupe_room_listing` ENABLE KEYS */;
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
(0x6D712F30,0,0,13091000952,1,'{\"Era\":1798915907496186,\"Floor\":7,\"Read\":7,\"ReadAt\":1798915912674035788,\"Late\":null,\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}'),
(0x6D712F302F706175736564,0,0,13957364086,1,'{\"Era\":1798915907496186,\"Floor\":0,\"Read\":7,\"ReadAt\":1798915907455548000,\"Late\":null,\"Layout\":{\"Cluster\":0,\"Servers\":null,\"From\":\"\"}}');
/*!40000 ALTER TABLE `compat_mq` ENABLE KEYS */;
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
(0x30,0,0,12884901888,1,'{\"generation\":1798915907524184,\"ends\":{\"-1\":{\"Era\":0,\"Seq\":0},\"0\":{\"Era\":1798915907496186,\"Seq\":7}},\"consumers\":[{\"name\":\"analytics-loot\",\"filter\":\"game.*.*.event.loot\",\"next\":7}]}'),
(0x303030363634316162666136313635382F30312F30303030303030303030303030303037,0,0,0,1,'{\"subject\":\"game.player.@in=20stream.event.loot\",\"header\":{\"Content-Type\":[\"application/json\"],\"Troupe-At\":[\"1798915912670038\"],\"Troupe-Number\":[\"1\"],\"Troupe-Proto\":[\"{\\\"crc\\\":2711685874,\\\"types\\\":{\\\"troupe.openpb.Bag\\\":{\\\"best\\\":{\\\"n\\\":4,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Potion\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\"}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}},\\\"counts\\\":{\\\"n\\\":5,\\\"e\\\":\\\"len:\\\"},\\\"icon\\\":{\\\"n\\\":7,\\\"e\\\":\\\"len\\\"},\\\"items\\\":{\\\"n\\\":2,\\\"e\\\":\\\":len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Gem\\\":{\\\"n\\\":4,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Potion\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\"}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}},\\\"name\\\":{\\\"n\\\":1,\\\"e\\\":\\\"len\\\"},\\\"note\\\":{\\\"n\\\":8,\\\"e\\\":\\\"len\\\"},\\\"odds\\\":{\\\"n\\\":6,\\\"e\\\":\\\":double\\\"},\\\"opened\\\":{\\\"n\\\":10,\\\"e\\\":\\\"len\\\"},\\\"tags\\\":{\\\"n\\\":9,\\\"e\\\":\\\"len\\\"},\\\"worn\\\":{\\\"n\\\":3,\\\"e\\\":\\\"len\\\",\\\"f\\\":{\\\"Sort\\\":{\\\"f\\\":{\\\"Attack\\\":{\\\"n\\\":2}}},\\\"id\\\":{\\\"n\\\":1},\\\"max_uses\\\":{\\\"n\\\":6},\\\"rarity\\\":{\\\"n\\\":5}}}}},\\\"binary\\\":{\\\"troupe.openpb.Bag\\\":{\\\"\\\":\\\"CglpbiBzdHJlYW0SDQj///////////8BEgASLAiBgICAgICAEBIhCICAgICAgICAgAEiFAj//////////38oARoG6I2v5rC0GgQIAhAAGgQIATAAIhQI//////////9/KAEaBuiNr+awtCoNCgAQ////////////ASoKCgZhcnJvd3MQFDILCAERmpmZmZmZuT86AgD/SgFiSgBKAWF4Bw==\\\"}}}\"],\"Troupe-Stored\":[\"1798915912674035788\"]},\"data\":\"eyJiZXN0Ijp7IlNvcnQiOnsiUG90aW9uIjoi6I2v5rC0In0sImlkIjo5MjIzMzcyMDM2ODU0Nzc1ODA3LCJyYXJpdHkiOjF9LCJjb3VudHMiOnsiIjotMSwiYXJyb3dzIjoyMH0sImljb24iOiJBUDg9IiwiaXRlbXMiOnsiLTEiOnt9LCI5MDA3MTk5MjU0NzQwOTkzIjp7IlNvcnQiOnsiR2VtIjp7IlNvcnQiOnsiUG90aW9uIjoi6I2v5rC0In0sImlkIjo5MjIzMzcyMDM2ODU0Nzc1ODA3LCJyYXJpdHkiOjF9fSwiaWQiOi05MjIzMzcyMDM2ODU0Nzc1ODA4fX0sIm5hbWUiOiJpbiBzdHJlYW0iLCJvZGRzIjp7InRydWUiOjAuMX0sInRhZ3MiOlsiYiIsIiIsImEiXSwid29ybiI6W3siU29ydCI6eyJBdHRhY2siOjB9LCJpZCI6Mn0seyJpZCI6MSwibWF4X3VzZXMiOjB9XX0=\"}');
/*!40000 ALTER TABLE `compat_troupe_queue` ENABLE KEYS */;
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
(0x74726F7570653A636C7573746572,0,0,12884901890,1,'{\"generation\":0,\"standalone\":{\"version\":\"4eed5636\",\"beat\":\"5fb183b3\",\"holder\":\"94c33b3064c96554\",\"term\":3,\"program\":{\"game\":\"mygame\",\"dev\":true,\"build\":\"1a2ddf46305082c9\"},\"until\":1798915913459,\"released\":true,\"indexes\":\"dde7a7f2d8bf0086\",\"errors\":[{\"id\":\"e1e5bfdb\",\"message\":\"room: paused\",\"details\":\"actor: table/resumed\",\"count\":2,\"last\":\"2027-01-02T18:51:53.43428741Z\"}]}}'),
(0x74726F7570653A696E6465786573,0,0,4294967297,1,'{\"indexes\":\"dde7a7f2d8bf0086\",\"filled\":[\"player ix_outbox_due\",\"troupe_room ix_due\",\"troupe_room_listing ix_directory\"]}');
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
(0x7265666572656E6365,0,0,4294967297,1,'{\"time\":\"2027-01-02T18:51:47.457617814Z\",\"revision\":0}');
/*!40000 ALTER TABLE `compat_troupe_clock` ENABLE KEYS */;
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

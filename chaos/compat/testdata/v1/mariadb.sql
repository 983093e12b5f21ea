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
-- Table structure for table `compat_sheet`
--

DROP TABLE IF EXISTS `compat_sheet`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_sheet` (
  `doc_key` varbinary(255) NOT NULL,
  `generation` bigint(20) NOT NULL,
  `epoch` bigint(20) NOT NULL,
  `seq` bigint(20) NOT NULL,
  `schema_version` bigint(20) NOT NULL,
  `data` longtext DEFAULT NULL,
  `ix_name` varbinary(255) NOT NULL DEFAULT '',
  `ix_gold` bigint(20) NOT NULL DEFAULT 0,
  `ix_rating` double NOT NULL DEFAULT 0,
  `ix_created` bigint(20) NOT NULL DEFAULT 0,
  `ix_played` bigint(20) NOT NULL DEFAULT 0,
  `ix_banned` bigint(20) NOT NULL DEFAULT 0,
  PRIMARY KEY (`doc_key`),
  KEY `compat_sheet_ix_name` (`ix_name`,`doc_key`),
  KEY `compat_sheet_ix_gold` (`ix_gold`,`doc_key`),
  KEY `compat_sheet_ix_rating` (`ix_rating`,`doc_key`),
  KEY `compat_sheet_ix_created` (`ix_created`,`doc_key`),
  KEY `compat_sheet_ix_played` (`ix_played`,`doc_key`),
  KEY `compat_sheet_ix_banned` (`ix_banned`,`doc_key`)
) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin;
/*!40101 SET character_set_client = @saved_cs_client */;

--
-- Dumping data for table `compat_sheet`
--

LOCK TABLES `compat_sheet` WRITE;
/*!40000 ALTER TABLE `compat_sheet` DISABLE KEYS */;
INSERT INTO `compat_sheet` VALUES
(0x706C617965722F31,1,21,4294967296,1,'{\"Name\":\"Ann\",\"Gold\":100,\"Rating\":-0.125,\"Created\":\"2026-12-19T00:09:13.123456Z\",\"Played\":5400000000001,\"Banned\":true,\"lv\":77,\"I8\":-128,\"I32\":-2147483648,\"Int\":-9223372036854775808,\"U8\":255,\"U16\":65535,\"U32\":4294967295,\"U64\":18446744073709551615,\"Uint\":12,\"F32\":1.5e-09,\"Local\":\"2026-12-19T08:09:13.123456+08:00\",\"Secret\":\"AAH/\",\"Slots\":[1,-2,3],\"Titles\":[\"\",\"a \\\"quoted\\\" \'one\'\\\\\",\"\\u0000\\n 🐉\"],\"None\":null,\"Empty\":[],\"Bag\":{\"-7\":{\"Name\":\"sword\",\"Count\":1,\"Price\":99.5,\"Runes\":[\"ᚠ\"]},\"9\":{\"Name\":\"\",\"Count\":0,\"Price\":0,\"Runes\":null}},\"Friends\":{\"\":1,\"张三\":9223372036854775807},\"Best\":{\"Name\":\"crown\",\"Count\":0,\"Price\":0,\"Runes\":null},\"Home\":{\"X\":0.1,\"Y\":-4},\"Grid\":[[1,2],null,[]]}',0x416E6E,100,-0.125,1797638953123456,5400000000001,1),
(0x706C617965722F32,1,22,4294967296,1,'{\"Name\":\"鲍勃\",\"Gold\":200,\"Rating\":-0.125,\"Created\":\"2026-12-19T00:09:13.123456Z\",\"Played\":5400000000001,\"Banned\":true,\"lv\":77,\"I8\":-128,\"I32\":-2147483648,\"Int\":-9223372036854775808,\"U8\":255,\"U16\":65535,\"U32\":4294967295,\"U64\":18446744073709551615,\"Uint\":12,\"F32\":1.5e-09,\"Local\":\"2026-12-19T08:09:13.123456+08:00\",\"Secret\":\"AAH/\",\"Slots\":[1,-2,3],\"Titles\":[\"\",\"a \\\"quoted\\\" \'one\'\\\\\",\"\\u0000\\n 🐉\"],\"None\":null,\"Empty\":[],\"Bag\":{\"-7\":{\"Name\":\"sword\",\"Count\":1,\"Price\":99.5,\"Runes\":[\"ᚠ\"]},\"9\":{\"Name\":\"\",\"Count\":0,\"Price\":0,\"Runes\":null}},\"Friends\":{\"\":1,\"张三\":9223372036854775807},\"Best\":{\"Name\":\"crown\",\"Count\":0,\"Price\":0,\"Runes\":null},\"Home\":{\"X\":0.1,\"Y\":-4},\"Grid\":[[1,2],null,[]]}',0xE9B28DE58B83,200,-0.125,1797638953123456,5400000000001,1);
/*!40000 ALTER TABLE `compat_sheet` ENABLE KEYS */;
UNLOCK TABLES;

--
-- Table structure for table `compat_diary`
--

DROP TABLE IF EXISTS `compat_diary`;
/*!40101 SET @saved_cs_client     = @@character_set_client */;
/*!40101 SET character_set_client = utf8mb4 */;
CREATE TABLE `compat_diary` (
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
-- Dumping data for table `compat_diary`
--

LOCK TABLES `compat_diary` WRITE;
/*!40000 ALTER TABLE `compat_diary` DISABLE KEYS */;
INSERT INTO `compat_diary` VALUES
(0x64696172792F706C617965722F31,1,21,4294967296,1,'{\"Lines\":[\"Ann was born\",\"世界，你好\"]}'),
(0x64696172792F706C617965722F32,1,22,4294967298,1,NULL);
/*!40000 ALTER TABLE `compat_diary` ENABLE KEYS */;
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

#include "common/text/known_secrets.h"

#include <gtest/gtest.h>

namespace known_secrets_test {

std::string Shown(const std::string& message) { return ServerMessage(message, 200); }

TEST(ServerMessage, MasksASecretAsItTravels) {
  NoteSecret("Kq7/x w\"9k+Zr");
  for (const std::string echo : {"Kq7/x w\"9k+Zr", "Kq7%2Fx%20w%229k%2BZr", "Kq7%2fx+w%229k%2bZr", "Kq7\\/x w\\\"9k+Zr",
                                 "%4Bq7/x w\"9k+Zr", "S3E3L3ggdyI5aytacg==", "S3E3L3ggdyI5aytacg", "Kq7/x w\"9"})
    EXPECT_EQ(Shown("rejected '" + echo + "', sorry"), "rejected '***', sorry") << echo;
  EXPECT_EQ(Shown("inKq7/x w\"9k+Zrside"), "in***side");
}

TEST(ServerMessage, MasksASecretThatLooksEncoded) {
  NoteSecret("Lq7%25\\\\x9k");
  EXPECT_EQ(Shown("Lq7%25\\\\x9k Lq7%2525%5C%5Cx9k"), "*** ***");
}

TEST(ServerMessage, MasksBeforeItAbbreviates) {
  NoteSecret("Mq7xWv9k");
  EXPECT_EQ(ServerMessage("no Mq7xWv9k and more", 7), "no *** ...");
  EXPECT_EQ(ServerMessage("at postgres://app:unknown@db/", 22), "at postgres://app:***@...");
}

TEST(ServerMessage, MasksTheLongerOfTwoSecrets) {
  NoteSecret("Nq7xWv9k");
  NoteSecret("Nq7xWv9k-and-more");
  EXPECT_EQ(Shown("Nq7xWv9k-and-more Nq7xWv9k"), "*** ***");
}

TEST(ServerMessage, MasksAShortSecretOnlyAsAWord) {
  NoteSecret("fish");
  EXPECT_EQ(Shown("fish is not swordfish, fishy or %22fish%22"), "*** is not swordfish, fishy or %22***%22");
}

TEST(ServerMessage, ACommonPasswordGarblesNothing) {
  NotePublicName("shop_owner");
  for (const char* password : {"postgres", "password", "Password", "a", "for", "postgres123", "authentication-1",
                               "shop_owner", "shop_owner_pw"})
    NoteSecret(password);
  for (const std::string user : {"postgres", "shop_owner", "postgres_1", "a"}) {
    const std::string message = "Password authentication failed for user \"" + user + "\"";
    EXPECT_EQ(Shown(message), message);
  }
}

TEST(ServerMessage, RemembersWhatIsStillUsedAmongManyTokens) {
  NoteSecret("Oq7xWv9k-unused");
  for (int i = 0; i < 5000; ++i) {
    NoteSecret("Pq7xWv9k");
    NoteSecret("Token" + std::to_string(i));
  }
  EXPECT_EQ(Shown("Pq7xWv9k Token4999 Oq7xWv9k-unused"), "*** *** Oq7xWv9k-unused");
}

}  // namespace known_secrets_test

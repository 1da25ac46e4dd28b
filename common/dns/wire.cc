#include "common/dns/wire.h"

#include <arpa/nameser.h>

#include "common/text/strings.h"

void AppendU16(std::string& wire, std::size_t number) {
  wire += static_cast<char>(number >> 8 & 0xFF);
  wire += static_cast<char>(number & 0xFF);
}

void AppendDnsName(std::string& wire, std::string_view name) {
  for (const std::string_view label : SplitWords(name, ".")) {
    wire += static_cast<char>(label.size());
    wire += label;
  }
  wire += '\0';
}

unsigned ReadU16(std::string_view bytes) { return ns_get16(reinterpret_cast<const unsigned char*>(bytes.data())); }

#include "common/dns/message.h"

#include <arpa/inet.h>
#include <arpa/nameser.h>

#include <algorithm>

#include "common/dns/wire.h"
#include "common/text/strings.h"
#include "common/utf8.h"

namespace {

constexpr unsigned kExtendedErrorOption = 15;
constexpr std::size_t kMaxExtendedErrors = 16, kMaxErrorText = 256;

// Whether a character of UTF-8 is C0, DEL or C1.
bool IsControl(std::string_view c) {
  if (c.size() == 1) return static_cast<unsigned char>(c[0]) < ' ' || c[0] == '\x7f';
  return c[0] == '\xC2' && static_cast<unsigned char>(c[1]) < 0xA0;
}

// Servers may end the text with a zero byte.
std::string CleanText(std::string_view s) {
  while (!s.empty() && s.back() == '\0') s.remove_suffix(1);
  std::string text;
  while (!s.empty()) {
    std::size_t n = Utf8Length(s);
    std::string_view c = n == 0 ? kReplacement : IsControl(s.substr(0, n)) ? " " : s.substr(0, n);
    if (text.size() + c.size() > kMaxErrorText) break;
    text += c;
    s.remove_prefix(std::max<std::size_t>(n, 1));
  }
  return text;
}

std::string_view DataOf(const ns_rr& rr) { return {reinterpret_cast<const char*>(ns_rr_rdata(rr)), ns_rr_rdlen(rr)}; }

// RFC 6891, 6.1.2: the fields of the record have meanings of their own. Returns false if it is malformed.
bool ReadOpt(const ns_rr& rr, DnsMessage& m) {
  m.edns = true;
  m.rcode |= static_cast<int>(ns_rr_ttl(rr) >> 24) << 4;
  for (std::string_view rest = DataOf(rr); !rest.empty();) {
    if (rest.size() < 4 || rest.size() - 4 < ReadU16(rest.substr(2))) return false;
    const std::string_view option = rest.substr(4, ReadU16(rest.substr(2)));
    if (ReadU16(rest) == kExtendedErrorOption && m.errors.size() < kMaxExtendedErrors) {
      if (option.size() < 2) return false;
      m.errors.push_back({static_cast<int>(ReadU16(option)), CleanText(option.substr(2))});
    }
    rest.remove_prefix(4 + option.size());
  }
  return true;
}

// Returns false if the data is not what the record's type demands.
bool ReadData(const ns_msg& message, const ns_rr& rr, DnsRecord& record) {
  std::string_view data = DataOf(rr);
  char text[NS_MAXDNAME] = "";
  switch (record.type) {
    case DnsType::kA:
    case DnsType::kAaaa: {
      const bool is_v4 = record.type == DnsType::kA;
      if (record.dns_class != DnsClass::kInternet) return true;
      if (data.size() != (is_v4 ? sizeof(in_addr) : sizeof(in6_addr))) return false;
      record.value = inet_ntop(is_v4 ? AF_INET : AF_INET6, data.data(), text, sizeof text);
      return true;
    }
    case DnsType::kCname:
    case DnsType::kNs:
    case DnsType::kPtr: {
      const int size = ns_name_uncompress(ns_msg_base(message), ns_msg_end(message), ns_rr_rdata(rr), text, sizeof text);
      record.value = text;
      return size == ns_rr_rdlen(rr);
    }
    case DnsType::kTxt:
      while (!data.empty()) {
        const std::size_t size = static_cast<unsigned char>(data[0]);
        if (size >= data.size()) return false;
        record.texts.emplace_back(data.substr(1, size));
        data.remove_prefix(1 + size);
      }
      return true;
    default:
      return true;
  }
}

absl::Status AddRecord(const ns_msg& message, ns_sect section, const ns_rr& rr, DnsMessage& m) {
  DnsRecord record;
  record.name = ns_rr_name(rr);
  record.type = static_cast<DnsType>(rr.type);
  record.dns_class = static_cast<DnsClass>(rr.rr_class);
  record.ttl_seconds = ns_rr_ttl(rr) >> 31 != 0 ? 0 : ns_rr_ttl(rr);
  if (section == ns_s_qd) {
    if (m.question) return absl::DataLossError("there is more than one question");
    m.question = {record.name, record.type, record.dns_class};
  } else if (record.type == DnsType::kOpt) {
    if (section != ns_s_ar) return absl::DataLossError("an OPT record in the wrong section");
    if (m.edns) return absl::DataLossError("there is more than one OPT record");
    if (!ReadOpt(rr, m)) return absl::DataLossError("an EDNS option has the wrong length");
  } else {
    if (!ReadData(message, rr, record)) return absl::DataLossError("the data of a record does not fit its type");
    auto& records = section == ns_s_an ? m.answers : section == ns_s_ns ? m.authority : m.additional;
    if (m.answers.size() + m.authority.size() + m.additional.size() < kMaxDnsRecords) records.push_back(std::move(record));
  }
  return absl::OkStatus();
}

DnsMessage HeaderOf(std::string_view bytes) {
  const unsigned flags = ReadU16(bytes.substr(2));
  DnsMessage m;
  m.id = static_cast<uint16_t>(ReadU16(bytes));
  m.response = flags & 0x8000;
  m.truncated = flags & 0x0200;
  m.recursion_desired = flags & 0x0100;
  m.authoritative = flags & 0x0400;
  m.recurses = flags & 0x0080;
  m.rcode = static_cast<int>(flags & 0xF);
  return m;
}

constexpr ns_sect kSections[] = {ns_s_qd, ns_s_an, ns_s_ns, ns_s_ar};

// ns_initparse refuses bytes after the last record, which resolvers ignore, so it gets only the records.
std::optional<ns_msg> OpenMessage(std::string_view bytes) {
  if (bytes.size() < NS_HFIXEDSZ) return std::nullopt;
  const auto* begin = reinterpret_cast<const unsigned char*>(bytes.data());
  int size = NS_HFIXEDSZ;
  for (const ns_sect section : kSections) {
    const auto records = static_cast<int>(ReadU16(bytes.substr(4 + 2 * section)));
    const int section_size = ns_skiprr(begin + size, begin + bytes.size(), section, records);
    if (section_size < 0) return std::nullopt;
    size += section_size;
  }
  ns_msg message{};
  return ns_initparse(begin, size, &message) == 0 ? std::optional(message) : std::nullopt;
}

// The first CNAME of the name; null if it has none.
const DnsRecord* AliasOf(const std::string& name, const DnsMessage& message) {
  for (auto& r : message.answers)
    if (r.type == DnsType::kCname && EqualsIgnoringCase(r.name, name)) return &r;
  return nullptr;
}

}  // namespace

absl::StatusOr<DnsMessage> ParseDnsMessage(std::string_view bytes) {
  if (bytes.size() > kMaxDnsMessage) return absl::DataLossError("it is longer than 64 KiB");
  std::optional<ns_msg> message = OpenMessage(bytes);
  if (!message) return absl::DataLossError("it ends too early");
  DnsMessage m = HeaderOf(bytes);
  for (const ns_sect section : kSections) {
    for (int index = 0; index < ns_msg_count(*message, section); ++index) {
      ns_rr rr;
      if (ns_parserr(&*message, section, index, &rr) != 0) return absl::DataLossError("a name is invalid");
      if (absl::Status added = AddRecord(*message, section, rr, m); !added.ok()) return added;
    }
  }
  return m;
}

DnsChain FollowDnsChain(const DnsMessage& message) {
  DnsChain chain;
  if (!message.question) return chain;
  DnsType type = message.question->type;
  std::string name = message.question->name;
  auto ends_here = [&](const DnsRecord& r) {
    return (r.type == type || type == DnsType::kAny) && EqualsIgnoringCase(r.name, name);
  };
  while (chain.aliases.size() < message.answers.size()) {
    std::copy_if(message.answers.begin(), message.answers.end(),
                 std::back_inserter(chain.records), ends_here);
    const DnsRecord* alias = chain.records.empty() ? AliasOf(name, message) : nullptr;
    if (alias == nullptr) break;
    chain.aliases.push_back(*alias);
    name = alias->value;
  }
  for (auto* records : {&chain.aliases, &chain.records})
    for (auto& r : *records)
      chain.ttl_seconds = std::min(chain.ttl_seconds.value_or(UINT32_MAX), r.ttl_seconds);
  return chain;
}

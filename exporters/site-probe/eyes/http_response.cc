#include "exporters/site-probe/eyes/http_parts.h"

#include <algorithm>

#include "common/text/strings.h"
#include "exporters/site-probe/eyes/check.h"

namespace {

Reason ReasonOfTimeout(const HttpTrace& trace) {
  switch (trace.ended) {
    case HttpPhase::kResolve:
      return Reason::kNameTimeout;
    case HttpPhase::kConnect:
      return Reason::kConnectTimeout;
    case HttpPhase::kTls:
      return Reason::kTlsTimeout;
    case HttpPhase::kWait:
      return Reason::kNoAnswer;
    case HttpPhase::kTransfer:
      break;
  }
  return trace.headers ? Reason::kSlowBody : Reason::kSlowHeaders;
}

Reason ReasonOfClose(const HttpTrace& trace) {
  if (trace.ended == HttpPhase::kTls) return Reason::kTlsFailed;
  if (trace.ended != HttpPhase::kTransfer) return Reason::kClosed;
  return trace.headers ? Reason::kCutBody : Reason::kCutHeaders;
}

Reason ReasonOf(const HttpTrace& trace) {
  switch (trace.fault) {
    case HttpFault::kNone:
      return Reason::kPassed;
    case HttpFault::kLocalError:
      return Reason::kLocalError;
    case HttpFault::kName:
      return Reason::kNameNotFound;
    case HttpFault::kTimeout:
      return ReasonOfTimeout(trace);
    case HttpFault::kRefused:
      return Reason::kConnectRefused;
    case HttpFault::kUnreachable:
      return Reason::kUnreachable;
    case HttpFault::kReset:
      return Reason::kReset;
    case HttpFault::kClosed:
      return ReasonOfClose(trace);
    case HttpFault::kNotHttp:
      return Reason::kNotHttp;
    case HttpFault::kTooLong:
      return trace.headers ? Reason::kLongBody : Reason::kLongHeaders;
    case HttpFault::kTls:
      return Reason::kTlsFailed;
    case HttpFault::kCertificate:
      return ReasonOfCertificate(trace.certificate);
    case HttpFault::kOurCertificate:
      return Reason::kOurCertificateRefused;
    case HttpFault::kProxy:
      return Reason::kProxyFailed;
  }
  return Reason::kLocalError;
}

Reason JudgeStatus(const HttpCheck& check, const HttpTrace& trace) {
  const int status = trace.code;
  auto& expected = check.statuses;
  if (std::count(expected.begin(), expected.end(), status) > 0) return Reason::kPassed;
  if (check.as_provider) return status >= 200 && status < 400 ? Reason::kPassed : Reason::kStatus;
  if (expected.empty() && status >= 200 && status < 300) return Reason::kPassed;
  if (IsDenial(status)) return Reason::kDenied;
  return trace.location.empty() ? Reason::kStatus : Reason::kRedirect;
}

bool BeginsLikeJson(std::string_view body) {
  const std::string_view text = Trim(body, "\xEF\xBB\xBF \t\r\n");  // A byte order mark, and white space.
  return text.starts_with('{') || text.starts_with('[');
}

bool ExpectsJson(const HttpCheck& check) { return !check.json.empty() || !check.dependencies.empty(); }

void JudgeJson(const HttpCheck& check, const HttpReply& reply, CheckResult& result) {
  HealthBody health = ReadHealthBody(check, reply.body);
  result.dependencies = std::move(health.dependencies);  // A 503 response reports them, too.
  result.lacks = std::move(health.lacks);
  result.unreported_needs = std::move(health.unreported_needs);
  if (!result.passed() || !ExpectsJson(check)) return;
  if (!health.json) {
    result.reason = reply.truncated && BeginsLikeJson(reply.body) ? Reason::kLongBody : Reason::kNotJson;
  } else if (!health.differs.empty()) {
    result.reason = Reason::kJsonDiffers;
    result.detail = health.differs;
  } else if (!health.unreported.empty()) {
    result.reason = Reason::kDependencyUnreported;
    result.detail = health.unreported;
  }
}

// A truncated body proves that a text is there, but not that it is absent.
Reason JudgeText(const HttpCheck& check, const HttpReply& reply) {
  const bool has_text = reply.body.find(check.text) != reply.body.npos;
  const bool forbids = !check.forbidden_text.empty();
  if (!has_text && !reply.truncated) return Reason::kTextMissing;
  if (forbids && reply.body.find(check.forbidden_text) != reply.body.npos) return Reason::kTextForbidden;
  return reply.truncated && (!has_text || forbids) ? Reason::kLongBody : Reason::kPassed;
}

bool ReadsJson(const HttpCheck& check) { return ExpectsJson(check) || !check.needs.empty(); }

}  // namespace

bool ReadsBody(const HttpCheck& check) {
  return !check.text.empty() || !check.forbidden_text.empty() || ReadsJson(check);
}

void JudgeResponse(const HttpCheck& check, const HttpTrace& trace, const HttpReply* reply, CheckResult& result) {
  const bool has_final_status = trace.code >= 200;
  result.reason = has_final_status ? JudgeStatus(check, trace) : Reason::kPassed;
  if (result.passed()) result.reason = ReasonOf(trace);
  if (reply == nullptr) return;
  if (ReadsJson(check)) JudgeJson(check, *reply, result);
  // The text can still show a failure when the JSON leaves the result unknown.
  if (!result.passed() && result.reason != Reason::kLongBody) return;
  if (const Reason reason = JudgeText(check, *reply); reason != Reason::kPassed) result.reason = reason;
}

#include "tests/support/program.h"

#include <gtest/gtest.h>
#include <signal.h>

#include <algorithm>
#include <filesystem>

#include "tests/support/wait.h"

using namespace std::chrono_literals;

Program::Program(const std::string& file, const std::string& config, const Options& options)
    : command_(options.wrapper), environment_(options.environment) {
  Configure(config);
  std::filesystem::create_directory(state_directory());
  command_.insert(command_.end(),
                  {file, "--web.listen-address=127.0.0.1:0", "--config.file=" + directory_ / "config.yml"});
  if (options.keeps_state) command_.push_back("--state.dir=" + state_directory());
  command_.insert(command_.end(), options.flags.begin(), options.flags.end());
  Start();
}

Program::~Program() {
  if (process_->running()) Terminate();
  EXPECT_EQ(Log().find("Sanitizer"), std::string::npos) << Log();
}

void Program::Start() {
  process_ = std::make_unique<Process>(command_, environment_);
  EXPECT_TRUE(Eventually(20, "the exporter listens", [&] { return (port_ = ListeningPort(pid())) != 0; })) << Log();
}

void Program::Terminate() {
  process_->Signal(SIGTERM);
  EXPECT_EQ(process_->Await(Deadline::In(25s)), 0) << "on SIGTERM: " << Log();
}

void Program::Kill() {
  process_->Signal(SIGKILL);
  EXPECT_EQ(process_->Await(), 128 + SIGKILL);
}

void Program::Configure(const std::string& config) const { WriteText(directory_ / "config.yml", config); }

void Program::Reload(const std::string& config) {
  auto reloads = [&] {
    const std::string log = Log(), words = "configuration reloaded";
    int n = 0;
    for (std::size_t at = 0; (at = log.find(words, at)) != log.npos; at += words.size()) ++n;
    return n;
  };
  const int before = reloads();
  Configure(config);
  process_->Signal(SIGHUP);
  EXPECT_TRUE(Eventually(10, [&] { return reloads() > before; })) << Log();
}

Page Program::Scrape(const std::string& headers) const { return Fetch(port_, "/metrics", Deadline::In(10s), headers); }

Page Program::Await(double seconds, const std::string& what, const std::function<bool(const Page&)>& condition) const {
  Page page;
  auto met = Eventually(seconds, what, [&] {
    page = Scrape();
    return page.code == 200 && condition(page);
  });
  EXPECT_TRUE(met) << page.Lines("_up{") << page.Lines("_state{") << page.Lines("_success{") << Log();
  return page;
}

Page Program::ExpectSwift() const {
  std::vector<double> seconds;
  Page page;
  for (int i = 0; i < 5; ++i) {
    page = Scrape();
    EXPECT_EQ(page.code, 200);
    EXPECT_TRUE(page.duplicates.empty()) << page.duplicates[0];
    EXPECT_TRUE(page.broken.empty()) << page.broken[0];
    seconds.push_back(page.seconds);
  }
  std::sort(seconds.begin(), seconds.end());
  // A scrape that waited for a sick target would take at least half a second.
  EXPECT_LE(seconds[2], 0.4);
  return page;
}

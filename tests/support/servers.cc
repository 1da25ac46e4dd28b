#include "tests/support/servers.h"

#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

namespace {

std::vector<std::string> Command(const std::string& tool, std::vector<std::string> words) {
  words.insert(words.begin(), LabTool(tool));
  return words;
}

}  // namespace

std::string LabTool(const std::string& name) { return SOURCE_DIR "/tests/lab/" + name; }

bool Servers::Start() {
  std::string name = "/tmp/" + script_ + "-lab-test.XXXXXX";
  directory_ = mkdtemp(name.data());
  chmod(directory_.c_str(), 0755);  // the servers run as another user
  setenv("LAB_PARENT", std::to_string(getpid()).c_str(), 1);
  if (Run(script_, "up").code != 0) return false;
  values_.clear();
  std::ifstream file(directory_ + "/lab/lab.env");
  for (std::string line; std::getline(file, line);)
    if (auto equals = line.find('='); line.starts_with("LAB_") && equals != std::string::npos)
      values_[line.substr(4, equals - 4)] = line.substr(equals + 1);
  return !values_.empty();
}

void Servers::End() {
  Run(script_, "down");
  std::error_code ignored;
  std::filesystem::remove_all(directory_, ignored);
}

std::string Servers::operator[](const std::string& key) const {
  auto found = values_.find(key);
  EXPECT_NE(found, values_.end()) << "lab.env lacks LAB_" << key;
  return found == values_.end() ? "" : found->second;
}

int Servers::Port(const std::string& server) const {
  std::string key = server + "_PORT";
  for (char& c : key) c = static_cast<char>(toupper(c));
  return std::atoi((*this)[key].c_str());
}

Finished Servers::Run(const std::string& script, const std::string& verb, const std::vector<std::string>& words) const {
  std::vector<std::string> all = {verb, directory_ + "/lab"};
  all.insert(all.end(), words.begin(), words.end());
  auto done = RunCommand(Command(script, all), Deadline::In(std::chrono::seconds(120)));
  const bool too_slow = done.code == -1 || done.output.find("not within the deadline") != std::string::npos;
  EXPECT_EQ(done.code, 0) << script << ' ' << verb << ": " << done.output << (too_slow ? kSlowServer : "");
  return done;
}

ServerFault::ServerFault(const Servers& servers, const std::string& script, const std::string& begin,
                         const std::string& end, const std::vector<std::string>& words)
    : servers_(servers), script_(script), end_(end), words_(words) {
  servers_.Run(script_, begin, words_);
}

void ServerFault::End() {
  if (!end_.empty()) servers_.Run(script_, std::exchange(end_, ""), words_);
}

Tool::Tool(const std::string& name, std::vector<std::string> words)
    : process_(Command(name, std::move(words)), {{"LAB_PARENT", std::to_string(getpid())}}) {
  auto announced = [&] { return process_.Out().ends_with("\n"); };
  EXPECT_TRUE(ServerEventually(120, name + " listens", announced)) << process_.Err();
  port_ = std::atoi(process_.Out().c_str());
}

// Access control lists in terms of POSIX permissions. SYSTEM and the administrators correspond to root.
#include <algorithm>

#include <fmt/format.h>

#include "base/assert.h"
#include "os/file_system.h"
#include "os/platform.h"
#include "os/windows/native.h"

namespace varpulis::os {
namespace {

enum OwnerKind : std::uint32_t { administrator_owner, current_owner, other_owner };  // FileStatus::owner

PSID current_user() {
  static const std::vector<char>* const user = [] {
    DWORD size = sizeof(TOKEN_USER) + SECURITY_MAX_SID_SIZE;
    auto* const bytes = new std::vector<char>(size);
    HANDLE token = nullptr;
    const bool is_known = ::OpenProcessToken(::GetCurrentProcess(), TOKEN_QUERY, &token) &&
                          ::GetTokenInformation(own(token).get(), TokenUser, bytes->data(), size, &size);
    VARPULIS_ASSERT(is_known);
    return bytes;
  }();
  return reinterpret_cast<const TOKEN_USER*>(user->data())->User.Sid;
}

OwnerKind kind_of_account(PSID account) {
  if (::EqualSid(account, current_user())) return current_owner;
  const bool is_root =
      ::IsWellKnownSid(account, WinLocalSystemSid) || ::IsWellKnownSid(account, WinBuiltinAdministratorsSid);
  return is_root ? administrator_owner : other_owner;
}

struct Security {
  explicit Security(HANDLE file) {
    PSECURITY_DESCRIPTOR found = nullptr;
    ::GetSecurityInfo(file, SE_FILE_OBJECT, OWNER_SECURITY_INFORMATION | DACL_SECURITY_INFORMATION, &owner, nullptr,
                      &list, nullptr, &found);
    descriptor.reset(found);
  }

  LocalMemory descriptor;  // null: unknown
  PSID owner = nullptr;
  ACL* list = nullptr;  // null: everyone has access
};

ACCESS_MASK rights_of_others(const Security& security) {
  if (security.list == nullptr || security.owner == nullptr) return GENERIC_ALL;
  ACCESS_MASK rights = 0;
  void* found = nullptr;
  for (DWORD i = 0; ::GetAce(security.list, i, &found); ++i) {
    auto& [header, mask, account] = *static_cast<ACCESS_ALLOWED_ACE*>(found);
    const bool allows = header.AceType == ACCESS_ALLOWED_ACE_TYPE || header.AceType == ACCESS_ALLOWED_CALLBACK_ACE_TYPE;
    if (!allows || (header.AceFlags & INHERIT_ONLY_ACE) != 0) continue;
    const bool is_owner = ::EqualSid(&account, security.owner) || ::IsWellKnownSid(&account, WinCreatorOwnerRightsSid);
    if (!is_owner && kind_of_account(&account) == other_owner) rights |= mask;
  }
  return rights;
}

std::string full_access_entry(PSID account) {
  char* text = nullptr;
  if (account == nullptr || !::ConvertSidToStringSidA(account, &text)) return {};
  const LocalMemory memory(text);
  return fmt::format("(A;OICI;FA;;;{})", text);
}

/// Inherits nothing. Naming `owner` keeps a service's access when an administrator works on its files.
LocalMemory private_descriptor(PSID owner) {
  std::string text = "D:P(A;OICI;FA;;;SY)(A;OICI;FA;;;BA)" + full_access_entry(current_user());
  if (owner != nullptr && kind_of_account(owner) == other_owner) text += full_access_entry(owner);
  PSECURITY_DESCRIPTOR descriptor = nullptr;
  ::ConvertStringSecurityDescriptorToSecurityDescriptorA(text.c_str(), SDDL_REVISION_1, &descriptor, nullptr);
  VARPULIS_ASSERT(descriptor != nullptr);
  return LocalMemory(descriptor);
}

/// The contents of a directory inherit the new list.
std::error_code apply_access_list(const std::string& path, PSECURITY_DESCRIPTOR from) {
  BOOL is_present = FALSE, is_default = FALSE;
  ACL* list = nullptr;
  SECURITY_DESCRIPTOR_CONTROL control = 0;
  DWORD revision = 0;
  if (!::GetSecurityDescriptorDacl(from, &is_present, &list, &is_default) ||
      !::GetSecurityDescriptorControl(from, &control, &revision))
    return last_error();
  const bool is_protected = (control & SE_DACL_PROTECTED) != 0;
  const DWORD inheritance = is_protected ? PROTECTED_DACL_SECURITY_INFORMATION : UNPROTECTED_DACL_SECURITY_INFORMATION;
  std::wstring name = native_path(path);
  const DWORD code = ::SetNamedSecurityInfoW(name.data(), SE_FILE_OBJECT, DACL_SECURITY_INFORMATION | inheritance,
                                             nullptr, nullptr, list, nullptr);
  if (code != ERROR_SUCCESS || !is_protected) return windows_error(code);
  // Wine has added the parent's entries despite the flag.
  return error_unless(::SetFileSecurityW(name.c_str(), DACL_SECURITY_INFORMATION, from));
}

}  // namespace

SECURITY_ATTRIBUTES* private_attributes() {
  static SECURITY_ATTRIBUTES attributes{sizeof attributes, private_descriptor(nullptr).release(), FALSE};
  return &attributes;
}

void read_security(HANDLE file, FileStatus& into) {
  constexpr ACCESS_MASK control = GENERIC_ALL | WRITE_DAC | WRITE_OWNER;
  const Security security(file);
  const ACCESS_MASK others = rights_of_others(security);
  into.owner = security.owner == nullptr ? other_owner : kind_of_account(security.owner);
  into.permissions = into.is_directory ? 0700 : 0600;
  if ((others & (control | GENERIC_READ | FILE_READ_DATA)) != 0) into.permissions |= 0044;
  if ((others & (control | GENERIC_WRITE | FILE_WRITE_DATA | FILE_APPEND_DATA)) != 0) into.permissions |= 0022;
}

bool has_trusted_owner(const FileStatus& file) { return file.owner != other_owner; }

std::error_code restrict_to_owner(const std::string& path) {
  const auto [file, error] = open_existing(path, READ_CONTROL);
  return error ? error : apply_access_list(path, private_descriptor(Security(file.get()).owner).get());
}

// Giving a file away requires a privilege. The list that copy_permissions() copies keeps the former owner's access.
std::error_code File::copy_owner(const FileStatus& /*from*/) const { return {}; }

std::error_code File::copy_permissions(const FileStatus& from) const {
  HANDLE file = native(*this).handle;
  FILE_ID_DESCRIPTOR id{};
  id.dwSize = sizeof id;
  id.FileId.QuadPart = static_cast<LONGLONG>(from.id.number);
  const OwnedHandle source = own(::OpenFileById(file, &id, READ_CONTROL, share_all, nullptr, 0));
  if (const Security security(source.get()); security.list != nullptr && status().value.id.device == from.id.device) {
    if (const std::error_code error = apply_access_list(path_of_handle(file), security.descriptor.get())) return error;
  }
  // Not every file system opens files by id, and the copy may inherit more entries than the original did.
  const bool is_exposed = (from.permissions & 0077) == 0 && (status().value.permissions & 0077) != 0;
  return is_exposed ? restrict_to_owner(path_of_handle(file)) : std::error_code();
}

std::string restricting_command(const std::string& path) {
  return fmt::format(R"(icacls "{}" /inheritance:r /grant:r "{}:F")", to_utf8(native_path(path)),
                     environment_value("USERNAME").value_or("%USERNAME%"));
}

}  // namespace varpulis::os

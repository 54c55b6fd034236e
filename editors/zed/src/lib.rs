//! Starts `varpulis lsp` for Zed.
use zed_extension_api::{Command, Extension, LanguageServerId, Result, Worktree, register_extension};

struct Varpulis;

impl Extension for Varpulis {
    fn new() -> Self {
        Varpulis
    }

    fn language_server_command(&mut self, _: &LanguageServerId, worktree: &Worktree) -> Result<Command> {
        let program = worktree.which("varpulis").ok_or("`varpulis` not found. Hint: install it and add it to the PATH")?;
        Ok(Command { command: program, args: vec!["lsp".into()], env: worktree.shell_env() })
    }
}

register_extension!(Varpulis);

-- VPL in Neovim: the language server, and colours and folds by tree-sitter where this Neovim can take the grammar.
if vim.fn.has("nvim-0.7") == 0 then return end

local client -- of Neovim 0.7, which does not remember it by name
local function start_server(buffer)
  local server = { name = "varpulis", cmd = { "varpulis", "lsp" }, root_dir = vim.fn.getcwd() }
  if vim.lsp.start then return vim.lsp.start(server) end
  server.on_exit = function() client = nil end
  client = client or vim.lsp.start_client(server)
  if not client then return end
  vim.lsp.buf_attach_client(buffer, client)
  vim.bo[buffer].omnifunc = "v:lua.vim.lsp.omnifunc"
end

vim.api.nvim_create_autocmd({ "BufRead", "BufNewFile" }, {
  pattern = { "*.vpl", "*.varpulis" },
  callback = function(event) vim.bo[event.buf].filetype = "varpulis" end,
})
vim.api.nvim_create_autocmd("FileType", {
  pattern = "varpulis",
  callback = function(event)
    vim.bo[event.buf].commentstring = "# %s"
    if vim.treesitter.start and pcall(vim.treesitter.start, event.buf, "varpulis") and vim.treesitter.foldexpr then
      vim.opt_local.foldexpr = "v:lua.vim.treesitter.foldexpr()"
    end
    if vim.fn.executable("varpulis") == 1 then start_server(event.buf) end
  end,
})

;;; vpl-mode.el --- Programs of Varpulis  -*- lexical-binding: t; -*-

;; Package-Requires: ((emacs "28.1"))

;;; Commentary:
;; Colours, by tree-sitter from Emacs 29 on where the grammar is installed, comments, and the language server by Eglot.

;;; Code:

(defvar vpl-mode-syntax-table
  (let ((table (make-syntax-table)))
    (modify-syntax-entry ?_ "w" table)
    (modify-syntax-entry ?# "<" table)
    (modify-syntax-entry ?\n ">" table)
    (modify-syntax-entry ?\" "\"" table)
    table))

(defconst vpl-mode-propertize
  (syntax-propertize-rules
   ("\\\\" (0 (let ((start (save-match-data (save-excursion (nth 8 (syntax-ppss (match-beginning 0)))))))
                (when (and start (eq (char-before start) ?r)) (string-to-syntax "."))))))
  "Makes a backslash in a raw string an ordinary character.")

(defconst vpl-mode-words
  `((,(rx line-start (* space) (group (or "stream" "table" "event" "type" "fn" "let" "var" "const" "connector" "context" "pattern" "config" "import")) (+ space)
          (group (+ (any word))))
     (1 font-lock-keyword-face) (2 font-lock-type-face))
    (,(rx "." (group (+ (any word))) (* space) "(") 1 font-lock-function-name-face)
    (,(rx word-start (group (+ (any word))) (* space) ":" (not ?=)) 1 font-lock-variable-name-face)
    (,(rx word-start (or "as" "where" "all" "within" "on" "if" "elif" "else" "then" "for" "in" "while" "return" "and" "or" "not" "is" "AND" "OR" "NOT" "SEQ") word-end)
     . font-lock-keyword-face)
    (,(rx word-start (or "true" "false" "null") word-end) . font-lock-constant-face)))

(defvar vpl-mode-tree-words nil "Cached result of `treesit-font-lock-rules'.")

(defun vpl-mode-tree-words ()
  "Return the tree-sitter font-lock rules."
  (or vpl-mode-tree-words
      (setq vpl-mode-tree-words
            (treesit-font-lock-rules
             :language 'varpulis :feature 'comment '((comment) @font-lock-comment-face)
             :language 'varpulis :feature 'string '([(string) (formatted_string)] @font-lock-string-face)
             :language 'varpulis :feature 'number '([(integer) (float) (duration) (timestamp)] @font-lock-number-face)
             :language 'varpulis :feature 'constant '([(boolean) (null)] @font-lock-constant-face)
             :language 'varpulis :feature 'keyword
             '(["stream" "table" "event" "type" "fn" "let" "var" "const" "connector" "context" "pattern" "config" "import" "from" "if" "elif" "else" "then" "for" "while" "return" "emit"
                "extends" "as" "where" "on" "within" "partition" "by" "all" "SEQ" "and" "or" "not" "in" "is" "AND" "OR" "NOT"] @font-lock-keyword-face)
             :language 'varpulis :feature 'definition
             '((stream_declaration name: (identifier) @font-lock-type-face)
               (event_declaration name: (identifier) @font-lock-type-face)
               (function_declaration name: (identifier) @font-lock-function-name-face)
               (field name: (identifier) @font-lock-property-name-face)
               (step type: (identifier) @font-lock-type-face))
             :language 'varpulis :feature 'function '((operator name: (identifier) @font-lock-function-call-face))))))

;;;###autoload
(define-derived-mode vpl-mode prog-mode "VPL"
  "Major mode for editing Varpulis VPL programs."
  (setq-local comment-start "# " comment-start-skip "#+ *" syntax-propertize-function vpl-mode-propertize)
  (if (and (fboundp 'treesit-ready-p) (treesit-ready-p 'varpulis t))
      (progn
        (treesit-parser-create 'varpulis)
        (setq-local treesit-font-lock-settings (vpl-mode-tree-words)
                    treesit-font-lock-feature-list '((comment definition) (keyword string) (constant number function)))
        (treesit-major-mode-setup))
    (setq-local font-lock-defaults '(vpl-mode-words))))

;;;###autoload
(add-to-list 'auto-mode-alist '("\\.\\(vpl\\|varpulis\\)\\'" . vpl-mode))

(with-eval-after-load 'eglot
  (add-to-list 'eglot-server-programs '(vpl-mode "varpulis" "lsp")))

(provide 'vpl-mode)
;;; vpl-mode.el ends here

/**
 * The completion scripts. They know no command: each passes the line up to the cursor to `muster __complete`, which
 * prints one `word<Tab>description` per line, or `FILES`. A saved script therefore stays valid after an upgrade.
 */

export type Shell = 'bash' | 'zsh' | 'fish';

/** Tells the shell to complete a path by itself. */
export const FILES = ':files';

export const SCRIPTS: Readonly<Record<Shell, string>> = {
  bash: `_muster() {
  local word rest
  COMPREPLY=()
  while IFS=$'\\t' read -r word rest; do
    if [ "$word" = ${FILES} ]; then
      compopt -o default 2>/dev/null
    elif [ -n "$word" ]; then
      COMPREPLY+=("\${word#--*=}")
    fi
  done <<<"$(muster __complete -- "\${COMP_LINE:0:COMP_POINT}" 2>/dev/null)"
}
# Bash 3 has no compopt, and offers files whenever nothing else fits.
if type compopt >/dev/null 2>&1; then complete -F _muster muster; else complete -o default -F _muster muster; fi`,

  zsh: `#compdef muster
_muster() {
  local -a found
  found=(\${(f)"$(muster __complete -- "\${words[1,CURRENT-1]} $PREFIX" 2>/dev/null)"})
  if [[ $found[1] == ${FILES} ]]; then
    compset -P '--*='
    _files
  else
    found=("\${(@)found/$'\\t'/:}")
    _describe muster found
  fi
}
if [[ $funcstack[1] == _muster ]]; then
  _muster
else
  (( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i }
  compdef _muster muster
fi`,

  fish: `function __muster_complete
  set -l found (muster __complete -- (commandline -cp | string collect) 2>/dev/null)
  if test "$found[1]" = ${FILES}
    set -l parts (string match -r -- '^(--[^=]*=|)(.*)' (commandline -ct))
    string join \\n -- "$parts[2]"(__fish_complete_path "$parts[3]")
  else
    string join \\n -- $found
  end
end
complete -c muster -e
complete -c muster -f -a '(__muster_complete)'`,
};

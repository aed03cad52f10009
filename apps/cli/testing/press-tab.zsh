# Types lines into an interactive shell on a pseudo-terminal, and prints what the terminal shows.
#   zsh -f press-tab.zsh 'SHELL COMMAND' LINE…
# The shell's prompt must be "ready>".
zmodload zsh/zpty
zpty shell "$1"
shift
for line in "$@"; do
  zpty -r shell shown '*ready>*'
  # Tab, then Ctrl-A to put an echo before the completed line.
  zpty -w -n shell "$line"$'\t\C-aecho G""OT \C-e E""ND\r'
  zpty -r shell shown '*GOT*END*'
  print -r -- "$shown"
done
zpty -d shell

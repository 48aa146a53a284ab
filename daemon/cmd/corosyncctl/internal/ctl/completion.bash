# bash completion for corosyncctl                          -*- shell-script -*-

_corosyncctl()
{
    local word
    COMPREPLY=()
    while IFS= read -r word || [[ -n $word ]]; do
        COMPREPLY+=("$word")
    done < <(PATH=$PATH:/usr/local/sbin:/usr/sbin:/sbin "${COMP_WORDS[0]/#\~\//$HOME/}" __complete \
        "${COMP_WORDS[@]:1:$((COMP_CWORD - 1))}" "${COMP_WORDS[COMP_CWORD]-}" 2>/dev/null </dev/null)
    [[ ${COMPREPLY[0]-} != *= ]] || compopt -o nospace 2>/dev/null
    [[ -n ${COMPREPLY[0]-} ]] || compopt -o default 2>/dev/null
    return 0
}

complete -F _corosyncctl corosyncctl

#!/bin/bash -p
# Stands first on the PATH as `node`, and puts the recorder back into NODE_OPTIONS after a script has replaced them.
#
# Unlike dash, bash passes on variables with any name. With -p, it reads no startup file.

# Under its permission model, Node.js would refuse to read the recorder, and exit.
if [[ $CAUSET_RECORDER_DIR && ! " $NODE_OPTIONS $* " =~ \ --(experimental-)?permission\  ]]; then
    [[ $NODE_OPTIONS == *"$CAUSET_RECORDER_OPTION"* ]] || export NODE_OPTIONS="$CAUSET_RECORDER_OPTION $NODE_OPTIONS"
    export CAUSET_RECORDER_PATH=$PATH
fi

# The next `node` may be that of a version manager, which searches the PATH too, and must not find this file again.
# launcher.js restores the PATH.
causet_rest=$PATH:
causet_path=
while [[ $causet_rest ]]; do
    [[ ${causet_rest%%:*}/node -ef $0 ]] || causet_path+=${causet_rest%%:*}:
    causet_rest=${causet_rest#*:}
done
PATH=${causet_path%:}

# A test may have looked this file up, and then started it with another PATH.
type -P node >/dev/null || exec "${0%/*}/../original-node" "$@"
exec node "$@"

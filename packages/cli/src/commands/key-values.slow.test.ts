import { expect, test } from 'vitest'
import { runInShell } from '../testing/page-shell.ts'

test('keys and values are never interpreted: bytes, control characters and program names', async () => {
  const lines = await runInShell(String.raw`echo secret > password
npx quorate up --nodes 1 --root-password-file password --detach >&2
echo 'process.exit(9)' > program.js
npx quorate put text/a ./program.js
printf 'one\ntwo' | npx quorate put text/b
printf '\377\000\033' | tee bytes | npx quorate put bytes
npx quorate get bytes | cmp - bytes
npx quorate get text/ --prefix
npx quorate delete text/ --prefix
npx quorate del text/a
npx quorate get text/a || echo absent $?
npx quorate get bytes --port $QUORATE_PORT || echo no user $?
mkfifo changes
"$NODE" "$LAUNCHER" watch text/a --revision 1 > changes &
head -n 2 changes
kill $!
npx quorate up || echo running $?
npx quorate up pbft || echo other data $?`)
  expect(lines).toEqual([
    'ok, revision 2',
    'ok, revision 3',
    'ok, revision 4',
    'text/a\t./program.js',
    'text/b\tone\\ntwo',
    '2 deleted',
    '0 deleted',
    'absent 1',
    'no user 2',
    '2\tput\ttext/a\t./program.js',
    '5\tdelete\ttext/a\t',
    'running 2',
    'other data 2',
  ])
})

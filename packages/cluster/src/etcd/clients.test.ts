import { testEtcd3 } from './testing/client-tests.ts'

testEtcd3([{ nodes: 1 }])

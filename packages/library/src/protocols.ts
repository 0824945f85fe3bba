export * from '@quorate/protocols'

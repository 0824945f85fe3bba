export * from '@quorate/system-tester/system'

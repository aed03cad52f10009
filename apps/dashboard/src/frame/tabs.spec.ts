import { tabOf, TABS } from './tabs.js';

test('each tab has a key of its own, which means nothing else', () => {
  const keys = [...TABS.map(({ key }) => key), 'g', 'j', 'k'];
  expect(new Set(keys).size).toBe(keys.length);
});

test('the page of a member, group or problem belongs to the tab of its list', () => {
  expect(['/', '/members/a', '/group', '/problem'].map(tabOf)).toEqual(['/', '/members', '/groups', '/problems']);
});

<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="vmreplay" tests="7" failures="3" errors="2">
  <testsuite name="widgets" tests="5" failures="3" errors="0" time="0">
    <testcase classname="widgets.pod-comes-late" name="none" file="scenarios/widgets/pod-comes-late.yaml" time="0">
      <properties>
        <property name="hash" value="ab54a98ceb1f0ad2"></property>
        <property name="virtualSeconds" value="61.0021"></property>
        <property name="steps" value="37"></property>
      </properties>
    </testcase>
    <testcase classname="widgets.pod-comes-late" name="both" file="scenarios/widgets/pod-comes-late.yaml" time="0">
      <properties>
        <property name="hash" value="ab54a98ceb1f0ad2"></property>
        <property name="virtualSeconds" value="61.0021"></property>
        <property name="steps" value="37"></property>
      </properties>
    </testcase>
    <testcase classname="widgets.pod-comes-late" name="wake" file="scenarios/widgets/pod-comes-late.yaml" time="0">
      <properties>
        <property name="hash" value="ab54a98ceb1f0ad2"></property>
        <property name="virtualSeconds" value="61.0021"></property>
        <property name="steps" value="37"></property>
      </properties>
      <failure message="fail, expected pass" type="verdict"><![CDATA[
fail, expected pass
scenarios/widgets/pod-comes-late.yaml:31:5: ready: the widget never gets a network set-up (at 1m1.002s)
last attempt of default/blue at 5.004s: read Pod default/target: not found
Pod default/target ADDED at 5.207s did not enqueue it
vmreplay run scenarios/widgets/pod-comes-late.yaml --variant wake --seed 1
]]></failure>
    </testcase>
    <testcase classname="widgets.already-ready" name="none" file="scenarios/widgets/already-ready.yaml" time="0">
      <properties>
        <property name="hash" value="ab54a98ceb1f0ad2"></property>
        <property name="virtualSeconds" value="61.0021"></property>
        <property name="steps" value="37"></property>
      </properties>
      <failure message="fail (leak), but not as expected" type="verdict"><![CDATA[
fail (leak), but not as expected
no-leak failed, but ready was expected to fail
no-leak: 2 goroutines of widget-controller leaked (at 1m0s)
vmreplay run scenarios/widgets/already-ready.yaml --variant none --seed 1
]]></failure>
    </testcase>
    <testcase classname="widgets.already-ready" name="both" file="scenarios/widgets/already-ready.yaml" time="0">
      <properties>
        <property name="hash" value="ab54a98ceb1f0ad2"></property>
        <property name="virtualSeconds" value="61.0021"></property>
        <property name="steps" value="37"></property>
      </properties>
      <failure message="pass, expected fail" type="verdict"><![CDATA[
pass, expected fail
vmreplay run scenarios/widgets/already-ready.yaml --variant both --seed 1
]]></failure>
    </testcase>
  </testsuite>
  <testsuite name="gadgets" tests="2" failures="0" errors="2" time="0">
    <testcase classname="gadgets.quota-removed" name="none" file="scenarios/gadgets/quota-removed.yaml" time="0">
      <properties>
        <property name="hash" value="ab54a98ceb1f0ad2"></property>
        <property name="virtualSeconds" value="61.0021"></property>
        <property name="steps" value="37"></property>
      </properties>
      <error message="hung, expected fail" type="hung"><![CDATA[
hung, expected fail
worker 1 waits for a lock
	held by worker 2, which sleeps until 1m5s
vmreplay run scenarios/gadgets/quota-removed.yaml --variant none --seed 1
]]></error>
    </testcase>
    <testcase classname="gadgets.quota-removed" name="level" file="scenarios/gadgets/quota-removed.yaml" time="0">
      <properties>
        <property name="hash" value="ab54a98ceb1f0ad2"></property>
        <property name="virtualSeconds" value="61.0021"></property>
        <property name="steps" value="37"></property>
      </properties>
      <error message="nondeterministic, expected pass" type="nondeterministic"><![CDATA[
nondeterministic, expected pass
step 12 differs: deliver Pod default/a ADDED #1, then deliver Pod default/b ADDED #1
vmreplay run scenarios/gadgets/quota-removed.yaml --variant level --seed 1
]]></error>
    </testcase>
  </testsuite>
</testsuites>

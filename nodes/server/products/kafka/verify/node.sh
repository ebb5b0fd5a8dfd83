#!/bin/sh
# node.sh RELEASE FOLDER train      compiles the files beside it, and leaves them and an archive of classes in FOLDER
# node.sh RELEASE FOLDER OPTION     runs Node.java from there, with an option for the JVM
# The archive is valid only for one order of the jars. Every seed lists a release in the same order.
export CLASSPATH="$1/jars/*:$2/verify.jar"
export JAVA_TOOL_OPTIONS="-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData
  -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote
  -Dorg.slf4j.simpleLogger.showThreadName=false -Dorg.slf4j.simpleLogger.showShortLogName=true"

if [ "$3" = train ]; then
  java com.sun.tools.javac.Main -proc:none -nowarn -d classes "$(dirname "$0")"/*.java &&
    java -m jdk.jartool/sun.tools.jar.Main --create --file "$2/verify.jar" -C classes . &&
    touch -d @0 "$2/verify.jar" &&
    java -Xmx512m "-XX:ArchiveClassesAtExit=$2/classes.jsa" -Xlog:disable Training
else
  java "-XX:SharedArchiveFile=$2/classes.jsa" "$3" Node &
  trap 'kill $!; wait $!; exit' TERM
  wait $!
fi
# A server that ends by itself would end the run. Kafka does so by design, so the node stays up without it.
echo "@ exited $?"
trap - TERM
exec sleep infinity
